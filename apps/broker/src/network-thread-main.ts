import { threadProtocol } from '@ottla/broker/thread-protocol'
import { serveSockets } from '@ottla/platform/serve-sockets'

serveSockets(threadProtocol)

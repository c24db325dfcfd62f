import { createRequire } from 'node:module'
import * as client from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import produceAndConsume from './produce-and-consume.cjs'

const require = createRequire(import.meta.url)
if (require('@ottla/client').Client !== client.Client || require('@ottla/protocol').KafkaError !== KafkaError) {
  throw new Error('import and require load different copies of the classes')
}
await produceAndConsume(client)

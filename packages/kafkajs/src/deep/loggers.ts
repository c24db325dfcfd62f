import { logLevel as LEVELS } from '@ottla/client/kafkajs'
import { createLogger } from '@ottla/client/kafkajs/internals'

export { createLogger, LEVELS }

const loggers: { createLogger: typeof createLogger; LEVELS: typeof LEVELS } = { createLogger, LEVELS }
export default loggers

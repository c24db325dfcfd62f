import { logLevel as LEVELS } from '@ottla/client/kafkajs'
import { createLogger } from '@ottla/client/kafkajs/internals'

export { createLogger, LEVELS }

/** The default export of `kafkajs/src/loggers`. */
const loggers: { createLogger: typeof createLogger; LEVELS: typeof LEVELS } = { createLogger, LEVELS }
export default loggers

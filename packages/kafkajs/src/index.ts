// @boundaries-ignore This names @types/node.
/// <reference types="node" preserve="true" />
import * as client from '@ottla/client/kafkajs'
import Kafka from './traced/index.ts'

export * from '@ottla/client/kafkajs'
export { Kafka }

/** KafkaJS is CommonJS, so ES modules may import it as one default object. */
const kafkajs: typeof client = { ...client, Kafka }
export default kafkajs

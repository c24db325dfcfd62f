import * as kafkajs from '@ottla/client/kafkajs'

export * from '@ottla/client/kafkajs'
/** KafkaJS is CommonJS, so ES modules may import it as one default object. */
export default kafkajs

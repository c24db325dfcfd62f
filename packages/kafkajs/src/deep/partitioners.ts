import { Partitioners } from '@ottla/client/kafkajs'

/** The built-in partitioners, as `kafkajs/src/producer/partitioners` exports them. */
export const { DefaultPartitioner, LegacyPartitioner, JavaCompatiblePartitioner } = Partitioners
export default Partitioners

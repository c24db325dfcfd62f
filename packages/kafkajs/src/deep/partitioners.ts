import { Partitioners } from '@ottla/client/kafkajs'

export const { DefaultPartitioner, LegacyPartitioner, JavaCompatiblePartitioner } = Partitioners
export default Partitioners

import { PartitionAssigners } from '@ottla/client/kafkajs'

export const { roundRobin } = PartitionAssigners
export default PartitionAssigners

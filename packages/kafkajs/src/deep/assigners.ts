import { PartitionAssigners } from '@ottla/client/kafkajs'

/** The round-robin assigner, as `kafkajs/src/consumer/assigners` exports it. */
export const { roundRobin } = PartitionAssigners
export default PartitionAssigners

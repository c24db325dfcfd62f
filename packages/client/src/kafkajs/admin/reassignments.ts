import { alterPartitionReassignmentsApi, listPartitionReassignmentsApi } from '@ottla/protocol/messages'
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors.ts'
import { protocolErrorOf } from '../translate-error.ts'
import type { Admin } from '../types/admin.ts'
import { type AdminContext, checkArgument, checkTopics } from './admin-context.ts'
import { throwFirst } from './topics.ts'

type ReassignmentMethods = Pick<Admin, 'alterPartitionReassignments' | 'listPartitionReassignments'>

const TIMEOUT_MS = 5_000

export function reassignmentMethods(context: AdminContext): ReassignmentMethods {
  return {
    async alterPartitionReassignments({ topics, timeout = TIMEOUT_MS }) {
      checkTopics(topics)
      for (const { topic, partitionAssignment } of topics) {
        checkArgument(
          Array.isArray(partitionAssignment),
          `Invalid partitions array: ${partitionAssignment} for topic: ${topic}`,
        )
        for (const { partition, replicas } of partitionAssignment) {
          checkArgument(isIndex(partition), `Invalid partitions index: ${partition} for topic: ${topic}`)
          const invalid = `Invalid replica assignment: ${replicas} for topic: ${topic} on partition: ${partition}`
          checkArgument(Array.isArray(replicas), invalid)
          checkArgument(replicas.every(isIndex), `${invalid}. Replicas must be a non negative number`)
        }
      }
      const request = topics.map(({ topic: name, partitionAssignment }) => ({
        name,
        partitions: partitionAssignment.map(({ partition: partitionIndex, replicas }) => ({
          partitionIndex,
          replicas,
        })),
      }))
      await context.atController(async (controller) => {
        const answer = await controller.send(alterPartitionReassignmentsApi, { topics: request, timeoutMs: timeout })
        const failure = protocolErrorOf(answer.errorCode, answer.errorMessage ?? undefined)
        if (failure !== undefined) throw new KafkaJSAlterPartitionReassignmentsError(failure)
        const errors = answer.responses.flatMap(({ name, partitions }) =>
          partitions.flatMap(({ partitionIndex, errorCode, errorMessage }) => {
            const error = protocolErrorOf(errorCode, errorMessage ?? undefined)
            return error === undefined ? [] : [new KafkaJSAlterPartitionReassignmentsError(error, name, partitionIndex)]
          }),
        )
        if (errors.length > 0) throw new KafkaJSAggregateError('Errors altering partition reassignments', errors)
      })
    },

    async listPartitionReassignments({ topics, timeout = TIMEOUT_MS } = {}) {
      if (topics) {
        checkTopics(topics)
        for (const { topic, partitions } of topics) {
          const invalid = `Invalid partition array: ${partitions} for topic: ${topic}`
          checkArgument(Array.isArray(partitions), invalid)
          checkArgument(
            partitions.every(isIndex),
            `${invalid}. The partition indices have to be a valid number greater than 0.`,
          )
        }
      }
      const wanted = topics
        ? topics.map(({ topic: name, partitions: partitionIndexes }) => ({ name, partitionIndexes }))
        : null
      return context.atController(async (controller) => {
        const answer = await controller.send(listPartitionReassignmentsApi, { topics: wanted, timeoutMs: timeout })
        throwFirst([answer])
        return {
          topics: answer.topics.map(({ name, partitions }) => ({
            // KafkaJS's types declare `topic` and `partitionIndex`, but it returns `name` and `partition`, so both are
            // set.
            topic: name,
            name,
            partitions: partitions.map((one) => ({ ...one, partition: one.partitionIndex })),
          })),
        }
      })
    },
  }
}

function isIndex(value: unknown): boolean {
  return typeof value === 'number' && value >= 0
}

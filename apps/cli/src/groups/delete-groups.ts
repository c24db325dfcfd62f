import { exitCode } from '@ottla/app-kit/exit-code'
import type { Client } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { withClient } from '../connect.ts'
import { printData } from '../output/format.ts'
import { UsageError } from '../report.ts'
import { type ChosenGroups, type Common, chosenGroups } from './chosen-groups.ts'
import { kafkaTable } from './group-table.ts'
import { topicScope } from './reset-texts.ts'
import { findShareGroup } from '@ottla/operations'

/** `ottla groups delete`: each group by itself. */
export async function deleteGroups(options: ChosenGroups): Promise<void> {
  await withClient(options, async (client) => {
    const groupIds = await chosenGroups(client, 'delete', options)
    const rows = await Promise.all(
      groupIds.map(async (group) => ({ group, error: await errorOf(() => client.admin.groups.delete(group)) })),
    )
    if (options.output !== 'table') {
      const shown = rows.map(({ group, error }) => ({ group, error: error?.errorName ?? null }))
      printData(shown, options.output)
    } else {
      const deleted = rows.filter(({ error }) => error === undefined).map(({ group }) => `'${group}'`)
      for (const { group, error } of rows) {
        if (error !== undefined) process.stderr.write(`group '${group}' could not be deleted: ${error.errorName}\n`)
      }
      if (deleted.length > 0) {
        process.stdout.write(`Deletion of requested consumer groups (${deleted.join(', ')}) was successful.\n`)
      }
    }
    if (rows.some(({ error }) => error !== undefined)) process.exitCode = exitCode.failed
  })
}

export interface DeleteOffsetsOptions extends Common {
  readonly group: string
  readonly topic: readonly string[]
}

interface OffsetStatus {
  readonly topic: string
  readonly partition: number | null
  readonly error: KafkaError | undefined
}

/** `ottla groups delete-offsets` */
export async function deleteOffsets(options: DeleteOffsetsOptions): Promise<void> {
  await withClient(options, async (client) => {
    const statuses: OffsetStatus[] = []
    const isShare = (await findShareGroup(client, options.group)) !== undefined
    if (isShare) statuses.push(...(await deleteShareOffsets(client, options)))
    for (const text of isShare ? [] : options.topic) {
      const { topic, partitions: wanted } = topicScope(text)
      const partitions = wanted.length > 0 ? wanted : await partitionsOf(client, topic)
      if (partitions instanceof KafkaError) statuses.push({ topic, partition: null, error: partitions })
      else {
        const named = partitions.map((partition) => ({ topic, partition }))
        statuses.push(...(await client.admin.groups.deleteOffsets(options.group, named)))
      }
    }
    printStatuses(statuses, options)
    if (statuses.some(({ error }) => error !== undefined)) process.exitCode = exitCode.failed
  })
}

async function deleteShareOffsets(client: Client, { group, topic }: DeleteOffsetsOptions): Promise<OffsetStatus[]> {
  const partial = topic.find((text) => topicScope(text).partitions.length > 0)
  if (partial !== undefined) throw new UsageError(`--topic ${partial}: a share group forgets only whole topics`)
  return (await client.admin.groups.share.deleteOffsets(group, topic)).map((one) => ({ ...one, partition: null }))
}

async function partitionsOf(client: Client, topic: string): Promise<number[] | KafkaError> {
  try {
    const [found] = await client.admin.describeTopics([topic])
    return found!.partitions.map(({ partition }) => partition)
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

function printStatuses(statuses: readonly OffsetStatus[], { output, group }: DeleteOffsetsOptions): void {
  if (output !== 'table') {
    const rows = statuses.map(({ error, ...part }) => ({ group, ...part, error: error?.errorName ?? null }))
    printData(rows, output)
    return
  }
  const status = ({ error }: OffsetStatus) => (error === undefined ? 'Successful' : `Error: ${error.errorName}`)
  const columns = [
    { title: 'TOPIC', width: 15, cell: ({ topic }: OffsetStatus) => topic },
    { title: 'PARTITION', width: 10, cell: ({ partition }: OffsetStatus) => partition },
    { title: 'STATUS', width: 0, cell: status },
  ]
  process.stdout.write(`\n${kafkaTable(columns, statuses)}`)
}

async function errorOf(action: () => Promise<void>): Promise<KafkaError | undefined> {
  try {
    await action()
    return undefined
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

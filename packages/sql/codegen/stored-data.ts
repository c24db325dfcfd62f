import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SimulatedBroker } from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import { NEWEST_VERSION } from '../src/catalog/command.ts'
import { commandTopicOf } from '../src/server/commands/command-topic.ts'
import { SqlSettings } from '../src/server/settings/sql-settings.ts'
import { SqlService } from '../src/server/sql-service.ts'
import { type QueryRecord, replayCommands, StoredQuery } from '../src/testing/stored-data.ts'

/** Reads `statements.sql` and `input.jsonl`, and writes the other files of their directory. */
export async function main(root: string): Promise<number> {
  const directory = join(root, `packages/sql/testdata/stored-v${NEWEST_VERSION}`)
  const write = (name: string, items: readonly unknown[]) =>
    writeFileSync(join(directory, name), items.map((item) => `${JSON.stringify(item)}\n`).join(''))
  const { commands, topics } = await runServer(readFileSync(join(directory, 'statements.sql'), 'utf8'))
  write('commands.jsonl', commands)
  write('topics.jsonl', topics)
  const records: QueryRecord[] = []
  for (const query of replayCommands(directory).catalog.queries.values()) {
    const before = await (await StoredQuery.start(directory, query)).process('before')
    const restored = await StoredQuery.start(directory, query)
    await restored.restore(before)
    for (const record of before) records.push({ queryId: query.id, phase: 'before', record })
    for (const record of await restored.process('after')) records.push({ queryId: query.id, phase: 'after', record })
  }
  write('records.jsonl', records)
  return 0
}

/** Runs the statements on a simulated server and broker, and returns the command topic and the queries' internal topics. */
async function runServer(text: string): Promise<{ commands: object[]; topics: string[] }> {
  const world = new World('stored data')
  const broker = await SimulatedBroker.prepare(world, {
    settings: { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' },
  })
  return world.run(async () => {
    await broker.start()
    const { platform } = world.node('sql')
    const { logger, disk } = platform
    const client = new Client({ bootstrapServers: `${broker.node.name}:${broker.port}`, platform })
    const settings = SqlSettings.parse([['state.dir', '/state']])
    const service = await SqlService.start({ client, settings, logger, disk, registry: createMemoryRegistry() })
    await service.runStatements({ text }, service.ownCaller)
    while ((await service.reportQueries(service.ownCaller)).some(({ health }) => health?.state !== 'working'))
      await world.sleep(1_000)
    // A rebuild deletes its staging topic last.
    await world.sleep(1_000)
    const commands = []
    const range = { partition: 0, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
    for await (const { offset, value } of client.read({ topic: commandTopicOf(settings), ...range }))
      commands.push({ offset, value: JSON.parse(Buffer.from(value!).toString()) })
    const names = (await client.admin.topics.list()).map(({ name }) => name)
    return { commands, topics: names.filter((name) => name.includes('query_')).sort() }
  })
}

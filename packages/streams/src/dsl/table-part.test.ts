import { string, topic } from '@ottla/client'
import { expect, it } from 'vitest'
import type { VersionedKeyValueStore } from '../state/versioned-store.ts'
import { TopologyTestDriver } from '../testing/topology-test-driver.ts'
import type { KTable } from './classes/table.ts'
import { StreamsBuilder } from './streams-builder.ts'

const text = (name: string) => topic(name, { key: string(), value: string() })
const versioned = { store: 'versioned', history: '1h', value: string() } as const
const plain = { store: 'plain', value: string() }
const same = (row: string) => row
const transformer = () => ({ transform: (_key: string, row: string | null) => row })

/** A row is `old` at 1 s and `new` at 3 s, and a record of 2 s is joined with a grace. */
async function join(derive: (builder: StreamsBuilder) => KTable<string, string>): Promise<string[]> {
  const builder = new StreamsBuilder()
  builder
    .stream(text('in'))
    .join(derive(builder), (_, row) => row, { grace: '10s' })
    .to(text('out'))
  const driver = new TopologyTestDriver(builder.build())
  const [rows, records] = [driver.createInputTopic(text('rows')), driver.createInputTopic(text('in'))]
  await rows.pipeInput('k', 'old', 1000)
  await records.pipeInput('k', 'record', 2000)
  await rows.pipeInput('k', 'new', 3000)
  await records.pipeInput('other', 'record', 60_000)
  return driver.createOutputTopic(text('out')).readValuesToList() as string[]
}

it.each<[string, Parameters<typeof join>[0]]>([
  ['no store of its own', (builder) => builder.table(text('rows'), versioned).mapValues(same)],
  ['a history after mapValues', (builder) => builder.table(text('rows')).mapValues(same, versioned)],
  ['a history after filter', (builder) => builder.table(text('rows')).filter(() => true, versioned)],
  ['a history after transformValues', (builder) => builder.table(text('rows')).transformValues(transformer, versioned)],
  [
    'a history after a join',
    (builder) => builder.table(text('rows')).leftJoin(builder.table(text('others')), same, versioned),
  ],
])('joins the version of its time from a derived table with %s', async (_, derive) => {
  expect(await join(derive)).toEqual(['old'])
})

it.each<[string, Parameters<typeof join>[0]]>([
  ['mapValues', (builder) => builder.table(text('rows'), versioned).mapValues(same, plain)],
  ['transformValues', (builder) => builder.table(text('rows'), versioned).transformValues(transformer, plain)],
])('rejects a grace if the store of %s has no history', async (_, derive) => {
  await expect(join(derive)).rejects.toThrow('a grace needs a table with a history')
})

it('keeps a filtered row deleted when a late version passes a step with serdes but no store', async () => {
  const builder = new StreamsBuilder()
  builder
    .table(text('rows'), versioned)
    .mapValues(same, { value: string() })
    .filter((row) => row === 'open', { ...versioned, store: 'open' })
  const driver = new TopologyTestDriver(builder.build())
  const rows = driver.createInputTopic(text('rows'))
  await rows.pipeInput('k', 'closed', 3000)
  await rows.pipeInput('k', 'open', 2000)
  const store = driver.getStateStore<VersionedKeyValueStore<string, string>>('open')
  expect([store.get('k', 2500)?.value, store.get('k')]).toEqual(['open', null])
})

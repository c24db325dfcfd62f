// @module-tag sim
import {
  listCases,
  type MatrixRow,
  type MatrixScene,
  SimulatedBroker,
  MATRIX_TOPIC as TOPIC,
} from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import { defineSink } from '@ottla/connect'
import { type RunningWorker, startWorker, type WorkerOptions } from '@ottla/connect/worker'
import { mirrorConnectors } from '@ottla/connect-mirror'
import type { GapPolicy } from '@ottla/platform/gaps'
import { MemoryWarehouse, readRows, simulatedSinkSettings } from '@ottla/tables/testing'
import { describe, expect, test } from 'vitest'

interface Connector {
  readonly plugins: WorkerOptions['plugins']
  readonly settings: () => Record<string, string>
  readonly readIds: () => string | Promise<string>
}
type Prepare = (scene: MatrixScene, policy: GapPolicy) => Connector | Promise<Connector>

/** Runs a connector on a standalone worker, whose offset file outlasts its processes. */
function onWorker(prepare: Prepare, { acknowledges = false } = {}): MatrixRow['open'] {
  return async (scene, policy) => {
    const { plugins, settings, readIds } = await prepare(scene, acknowledges ? 'stop' : policy)
    const acknowledged: string[] = []
    let worker: RunningWorker
    let isRunning = false
    const acknowledgeAll = async ({ herder }: RunningWorker) => {
      for (; isRunning && herder === worker.herder; await scene.world.sleep(2000))
        for (const { id, code } of await herder.gaps()) {
          acknowledged.push(code)
          await herder.acknowledgeGap('c', id)
        }
    }
    return {
      async start() {
        const properties = {
          'bootstrap.servers': scene.bootstrapServers,
          'key.converter': 'StringConverter',
          'value.converter': 'StringConverter',
          // A task that loses its partitions during the event would count as stopped.
          'consumer.session.timeout.ms': '300000',
          'offset.flush.interval.ms': '2000',
          'offset.storage.file.filename': '/offsets',
        }
        worker = await startWorker({ plugins, platform: scene.startProcess().platform, rest: false, properties })
        await worker.herder.putConnector('c', settings())
        isRunning = true
        if (acknowledges) void acknowledgeAll(worker)
      },
      stop() {
        isRunning = false
        return worker.stop()
      },
      readIds,
      listGaps: async () => [...acknowledged, ...(await worker.herder.gaps()).map(({ code }) => code)],
    }
  }
}

const POLICY_SETTINGS = { continue: {}, stop: { defaults: 'safe-v1' } }

const sink: Prepare = (_scene, policy) => {
  let ids = ''
  const put = (records: readonly { key: unknown }[]) => {
    ids += records.map(({ key }) => key).join('')
  }
  return {
    plugins: [defineSink({ name: 'Own', version: '1', settings: {}, start: () => ({ put }) })],
    settings: () => ({ 'connector.class': 'Own', topics: TOPIC, ...POLICY_SETTINGS[policy] }),
    readIds: () => ids,
  }
}

const table: Prepare = ({ world }, policy) => {
  const warehouse = new MemoryWarehouse(world.node('warehouse').platform.clock)
  return {
    plugins: [warehouse.createSink((_step, request) => request())],
    settings: () => ({
      ...simulatedSinkSettings,
      topics: TOPIC,
      'iceberg.control.commit.interval-ms': '2000',
      'tables.on.gap': policy,
    }),
    async readIds() {
      const rows = await readRows(warehouse.files, warehouse.tables.get(`default.${TOPIC}`)!)
      return rows
        .map(({ id }) => id)
        .sort()
        .join('')
    },
  }
}

const mirror: Prepare = async (scene, policy) => {
  await (await SimulatedBroker.prepare(scene.world, { name: 'target' })).start()
  const target = new Client({ bootstrapServers: 'target:9092', platform: scene.world.node('observer').platform })
  return {
    plugins: mirrorConnectors,
    settings: () => ({
      'connector.class': 'MirrorSourceConnector',
      topics: TOPIC,
      'key.converter': 'ByteArrayConverter',
      'value.converter': 'ByteArrayConverter',
      'source.cluster.alias': 'east',
      'source.cluster.bootstrap.servers': scene.bootstrapServers,
      'target.cluster.bootstrap.servers': 'target:9092',
      'producer.override.bootstrap.servers': 'target:9092',
      'config.properties.exclude': '.*',
      'emit.offset-syncs.enabled': 'false',
      'refresh.topics.interval.seconds': '20',
      'replication.factor': '1',
      ...POLICY_SETTINGS[policy],
    }),
    async readIds() {
      const topic = `east.${TOPIC}`
      let ids = ''
      for (const { partition } of (await target.topic(topic, { fresh: true })).partitions)
        for await (const { key } of target.read({ topic, partition, from: 0, until: 'end' })) ids += Buffer.from(key!)
      return ids
    },
  }
}

const cells = {
  continues: { ids: 'abc' },
  moved: { ids: 'abc' },
  recreated: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
  truncated: { ids: 'abc', gap: 'LOG_TRUNCATED' },
  overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
  tombstonesLost: { ids: 'abc', gap: 'TOMBSTONES_LOST' },
  partitionsAdded: { ids: 'abc' },
  unknown: { ids: 'abxyz', gap: 'TOPIC_MOVED' },
} as const
/** A stored offset has no leader epoch, so the log may differ from any offset on, and is read again. */
const rereading = {
  ...cells,
  truncated: { running: cells.truncated, stopped: { ids: 'abac', gap: 'LOG_TRUNCATED' } },
} as const
/** Its offsets have the fields of Kafka's MirrorMaker and a topic ID, but no cluster ID. */
const mirrorCells = { ...rereading, unknown: cells.recreated }
/** `tables.on.gap=stop` is the default, and also stops at these two possible gaps. */
const stoppingCells = {
  ...cells,
  tombstonesLost: { ids: 'ab', gap: 'TOMBSTONES_LOST' },
  unknown: { ids: 'ab', gap: 'TOPIC_MOVED' },
} as const

const acknowledges = true
const rows: Record<string, MatrixRow> = {
  sink: { policies: ['continue', 'stop'], cells: rereading, open: onWorker(sink) },
  MirrorMaker: { policies: ['continue', 'stop'], cells: mirrorCells, open: onWorker(mirror) },
  table: { policies: ['continue'], cells, open: onWorker(table) },
  'table that stops': { policies: ['stop'], cells: stoppingCells, open: onWorker(table) },
}
/** A part that stops must get the result of one that continues, once its gaps are acknowledged. */
const acknowledging: Record<string, MatrixRow> = {
  sink: { policies: ['continue'], cells: rereading, open: onWorker(sink, { acknowledges }) },
  MirrorMaker: { policies: ['continue'], cells: mirrorCells, open: onWorker(mirror, { acknowledges }) },
  table: { policies: ['continue'], cells, open: onWorker(table, { acknowledges }) },
}

describe.each(Object.entries(rows))('%s', (_, row) => {
  test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
})

describe.each(Object.entries(acknowledging))('%s whose gaps are acknowledged', (_, row) => {
  const cases = listCases(row).filter(({ expected }) => expected.gaps.length > 0)
  test.each(cases)('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))
})

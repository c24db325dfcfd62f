// @module-tag slow
import { listCases, type MatrixRow, MATRIX_TOPIC as topic } from '@ottla/broker/testing'
import { expect, test } from 'vitest'
import { EventWriter } from './event-writer.ts'
import { Positions } from './positions.ts'
import { TopicStream } from './topic-stream.ts'

const row: MatrixRow = {
  policies: ['continue'],
  cells: {
    continues: { ids: 'abc' },
    moved: { ids: 'abc' },
    recreated: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
    truncated: { ids: 'abac', gap: 'LOG_TRUNCATED' },
    overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
    tombstonesLost: { ids: 'abc', gap: 'TOMBSTONES_LOST' },
    partitionsAdded: { ids: 'abc' },
    unknown: { ids: 'abxyz', gap: 'TOPIC_MOVED' },
  },
  open(scene) {
    const seen = { ids: '', gaps: [] as string[], lastId: '0' }
    const outlet = {
      async send(events: readonly { name?: string; id?: string | undefined; data: string }[]) {
        for (const { name, id, data } of events) {
          if (name === 'record') seen.ids += JSON.parse(data).key
          if (name === 'gap') seen.gaps.push(JSON.parse(data).code)
          seen.lastId = id ?? seen.lastId
        }
      },
    }
    let stopping = new AbortController()
    return {
      async start() {
        const { client } = scene.startProcess()
        stopping = new AbortController()
        const positions = Positions.parse(seen.lastId)
        await client.topic(topic)
        const services = { clock: client.clock, limits: { heartbeatMs: 5000, stallMs: 60_000 }, schemas: {} }
        const shared = {
          positions,
          services,
          signal: stopping.signal,
          query: { isolation: 'read_committed', format: 'auto' },
        }
        const writer = new EventWriter({ ...shared, outlet } as never)
        const { signal } = stopping
        new TopicStream({ ...shared, client, topic, writer, isResumed: true } as never).run().catch((error) => {
          if (!signal.aborted) seen.gaps.push(String(error))
        })
      },
      stop: async () => stopping.abort(),
      readIds: () => seen.ids,
      listGaps: () => seen.gaps,
    }
  },
}

test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))

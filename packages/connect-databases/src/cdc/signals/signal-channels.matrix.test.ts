// @module-tag databases
import { listCases, MATRIX_TOPIC, type MatrixRow } from '@ottla/broker/testing'
import { type SourcePosition, sourceContext } from '@ottla/connect'
import { type Gap, gapKinds } from '@ottla/platform/gaps'
import { expect, test } from 'vitest'
import { settingsOf } from '../../testing/fixtures.ts'
import { commonSettings } from '../events/capture-settings.ts'
import { SignalChannels } from './signal-channels.ts'

/** The reader takes only the key that is its `topic.prefix`, so each id has a reader of its own. */
const IDS = [...'abcdxyz']

const row: MatrixRow = {
  policies: ['continue', 'stop'],
  cells: {
    continues: { ids: 'abc' },
    moved: { ids: 'abc' },
    recreated: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
    truncated: { ids: 'abc', gap: 'LOG_TRUNCATED' },
    overtaken: { ids: 'abd', gap: 'READER_OVERTAKEN' },
    tombstonesLost: 'Signals have no tombstones.',
    partitionsAdded: 'As in Debezium, only the first partition has signals.',
    unknown: { ids: 'abxyz', gap: 'TOPIC_RECREATED' },
  },
  open(scene, policy) {
    const seen = { ids: [] as string[], gaps: [] as string[] }
    const offsets = new Map<string, SourcePosition>()
    let stopping = new AbortController()
    const reportGap = (given: unknown) => {
      for (const { code } of given as Gap[]) {
        seen.gaps.push(code)
        if (policy === 'stop' && gapKinds[code].isCertain) throw new Error('the task stops')
      }
    }
    const follow = async (id: string, platform: ReturnType<typeof scene.startProcess>['platform']) => {
      const { signal } = stopping
      // The records are not valid signals, which the reader logs once for each.
      const warn = (_fields: object, message: string) => void (message.startsWith('ignored') && seen.ids.push(id))
      const settings = settingsOf(commonSettings, {
        'topic.prefix': id,
        'signal.enabled.channels': ['kafka'],
        'signal.kafka.topic': MATRIX_TOPIC,
        'signal.kafka.bootstrap.servers': scene.bootstrapServers,
      })
      const context = sourceContext({ platform, signal, reportGap, logger: { ...sourceContext().logger, warn } })
      const channels = new SignalChannels(settings, context, offsets.get(id))
      for (; !signal.aborted; await platform.clock.sleep(2500)) {
        channels.take()
        offsets.set(id, {
          signal_topic_offset: channels.topicOffset ?? null,
          signal_topic_id: channels.topicId ?? null,
        })
      }
    }
    return {
      async start() {
        stopping = new AbortController()
        const { platform } = scene.startProcess()
        for (const id of IDS) void follow(id, platform)
      },
      stop: async () => stopping.abort(),
      readIds: () => seen.ids.sort().join(''),
      listGaps: () => seen.gaps,
    }
  },
}

test.each(listCases(row))('$title', async ({ play, expected }) => expect(await play()).toEqual(expected))

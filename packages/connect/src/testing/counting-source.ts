import { z } from 'zod'
import { defineSource } from '../define/define.ts'

/** Creates a source whose tasks write `TASK:1`, `TASK:2` and so on, and which tracks its running tasks. */
export function countingSource() {
  /** The `NAME-N` of each running task. An ID appears twice if the task is running twice. */
  const live: string[] = []
  const doubled: string[] = []
  const starts: string[] = []
  const plugin = defineSource({
    name: 'test.Counting',
    version: '1.0.0',
    settings: {
      count: z.int32().default(0).describe('Where each task stops counting.'),
      shift: z.int32().default(0).describe('Task N counts for the source partition N + shift, modulo tasks.max.'),
      'stop.ms': z.int32().default(0).describe('How long a task takes to stop.'),
    },
    supportsExactlyOnce: () => true,
    tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
    start: async (settings, { connectorName: topic, taskId, properties, offsetOf, platform: { clock } }) => {
      const id = `${topic}-${taskId}`
      const sourcePartition = { taskId: (taskId + settings.shift) % Number(properties['tasks.max'] ?? 1) }
      let last = Number((await offsetOf(sourcePartition))?.last ?? 0)
      if (live.includes(id)) doubled.push(id)
      live.push(id)
      starts.push(id)
      return {
        poll: async () => {
          if (last >= settings.count) return []
          await clock.sleep(GAP_MS)
          last += 1
          return [{ topic, value: `${sourcePartition.taskId}:${last}`, sourcePartition, sourceOffset: { last } }]
        },
        stop: async () => {
          await clock.sleep(settings['stop.ms'])
          live.splice(live.indexOf(id), 1)
        },
      }
    },
  })
  return { plugin, live, doubled, starts }
}

const GAP_MS = 200

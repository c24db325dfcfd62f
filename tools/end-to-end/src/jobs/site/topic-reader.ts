import { lastLines, runProgram } from '@ottla/rig'
import type { Row } from '../observer.ts'

/** Returns a function that reads the committed records of a whole topic with kcat. `settings` are librdkafka's. */
export function createTopicReader(topic: string, settings: Readonly<Record<string, string>>): () => Promise<Row[]> {
  const all = { ...settings, 'isolation.level': 'read_committed', 'fetch.wait.max.ms': '50' }
  const flags = Object.entries(all).flatMap(([name, value]) => ['-X', `${name}=${value}`])
  const ends = new Map<string, number>()
  let previous: Row[] = []
  return async () => {
    const { code, stdout, stderr } = await runProgram(
      'kcat',
      ['-C', '-e', '-E', '-m', '30', '-t', topic, '-f', '%k\t%s\n', ...flags],
      { timeoutMs: 60_000 },
    )
    if (code !== 0) throw new Error(lastLines(stderr, 2))
    const reached = [...stderr.matchAll(/Reached end of topic \S+ \[(\d+)\] at offset (\d+)/g)]
    const newEnds = new Map(reached.map(([, partition = '', offset]) => [partition, Number(offset)]))
    // As in Kafka, a new leader's high watermark can be behind for a moment, and a consumer waits for it. If records
    // were really lost, they are missing as soon as the log has grown to its earlier end.
    if ([...ends].some(([partition, end]) => (newEnds.get(partition) ?? 0) < end)) return previous
    for (const [partition, end] of newEnds) ends.set(partition, end)
    previous = [...String(stdout).matchAll(/^(.*)\t(.*)$/gm)].map(([, key = '', value = '']) => [key, value])
    return previous
  }
}

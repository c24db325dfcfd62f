import { createHmac } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ToolError } from '@ottla/rig'
import { readLines } from './recording.ts'
import { type DeadLetters, replayLifecycle } from './replay-lifecycle.ts'
import { replayRest } from './replay-rest.ts'
import { replayInternalTopics } from './replay-topics.ts'

export async function replayWorker(folder: string, tell: (line: string) => void): Promise<void> {
  const topics = join(folder, 'internal-topics.jsonl')
  const requests = join(folder, 'rest-more.jsonl')
  const deadLetters: DeadLetters = new Map()
  const results = [
    await replayLifecycle(join(folder, 'lifecycle.jsonl'), deadLetters, tell),
    replayInternalTopics(topics, deadLetters, tell),
    await replayRest(requests, signingKeyOf(topics, readFileSync(requests, 'utf8')), tell),
  ]
  if (results.includes(false)) throw new ToolError('the worker differs from the recording')
}

/**
 * Finds the session key that signed the recorded requests with an empty body. The key was rotated during the recording.
 */
function signingKeyOf(topicsFile: string, requests: string): string {
  const records = readLines<{ key: unknown; value: { key: string } }>(topicsFile)
  const keys = records.filter(({ key }) => key === 'session-key').map(({ value }) => value.key)
  return keys.find((key) => requests.includes(createHmac('sha256', Buffer.from(key, 'base64')).digest('base64'))) ?? ''
}

import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { StateDirectory } from './state-directory.ts'

let stateDir: string
const opened: StateDirectory[] = []

beforeEach(() => {
  stateDir = temporaryDirectory(onTestFinished)
})

afterEach(async () => {
  for (const directory of opened.splice(0)) await directory.close()
})

async function open(): Promise<StateDirectory> {
  opened.push(
    await StateDirectory.open({ applicationId: 'app', stateDir, clock: new NodeClock(), random: new NodeRandom() }),
  )
  return opened.at(-1)!
}

async function save(directory: StateDirectory, taskId = '0_0'): Promise<string> {
  const state = await directory.openTask(taskId)
  state.persistentRows('counts/plain').set('key', Buffer.from('value'))
  await state.checkpoint(
    new Map([
      ['counts', { offset: 7 }],
      ['in-memory', { offset: 3 }],
    ]),
  )
  await state.close()
  return join(directory.path, taskId)
}

function flipBit(path: string, at: number): void {
  const bytes = readFileSync(path)
  bytes[at < 0 ? bytes.length + at : at]! ^= 1
  writeFileSync(path, bytes)
}

test('instances get separate folders, and a restart finds its id and the offsets of its persistent stores', async () => {
  const [first, second] = [await open(), await open()]
  expect(second.path).not.toBe(first.path)
  await save(first)
  await first.close()
  const restarted = await open()
  expect(restarted.processId).toEqual(first.processId)
  expect(await restarted.tasks()).toEqual(new Map([['0_0', new Map([['counts', { offset: 7 }]])]]))
  expect(await second.tasks()).toEqual(new Map())
})

test('an open task cannot be opened again or cleaned up', async () => {
  const directory = await open()
  await directory.openTask('0_0')
  await expect(directory.openTask('0_0')).rejects.toThrow('already open')
  await expect(directory.cleanUp()).rejects.toThrow('while tasks are open')
})

test('clean-up deletes only closed tasks, and only after the delay', async () => {
  const directory = await open()
  for (const taskId of ['0_0', '0_1', 'global']) await save(directory, taskId)
  await directory.openTask('0_1')
  expect(await directory.removeIdleTasks(3_600_000)).toEqual([])
  await directory.removeIdleTasks(0)
  expect(readdirSync(directory.path).sort()).toEqual(['.lock', '0_1', 'global', 'process-id'])
})

test.each<[string, (folder: string) => void]>([
  ['a damaged checkpoint', (folder) => flipBit(join(folder, 'checkpoint'), -20)],
  ['a damaged index', (folder) => flipBit(join(folder, '0.rows'), -3)],
  ['a truncated file', (folder) => truncateSync(join(folder, '0.rows'), 10)],
  ['a missing file', (folder) => rmSync(join(folder, '0.rows'))],
])('a task with %s opens empty and without offsets', async (_, damage) => {
  const directory = await open()
  damage(await save(directory))
  const state = await directory.openTask('0_0')
  expect(state.persistentRows('counts/plain').size).toBe(0)
  expect(state.offsetOf('counts')).toBeUndefined()
})

test('a damaged value is never returned, and closing the task deletes its state', async () => {
  const directory = await open()
  flipBit(join(await save(directory), '0.rows'), 24)
  const state = await directory.openTask('0_0')
  expect(() => state.persistentRows('counts/plain').get('key')).toThrow('0.rows is corrupt')
  await expect(state.checkpoint(new Map())).rejects.toMatchObject({ isCorruption: true })
  await state.close()
  expect(await directory.tasks()).toEqual(new Map())
})

test('a store that changed its layout restores from the beginning, and its old files are deleted', async () => {
  const directory = await open()
  const folder = await save(directory)
  const state = await directory.openTask('0_0')
  state.persistentRows('counts/timestamped')
  expect(state.offsetOf('counts')).toBeUndefined()
  await state.checkpoint(new Map())
  expect(readdirSync(folder)).toEqual(['checkpoint'])
})

test('reports the path of a state directory that cannot be created', async () => {
  writeFileSync(join(stateDir, 'app'), '')
  await expect(open()).rejects.toThrow(/^state\.dir: .*app/)
})

import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { program } from '../../program/all-commands.ts'

let disk: DiskBroker
beforeAll(async () => {
  disk = await startDiskBroker()
})
afterAll(() => disk.stop())

it('ottla migrate check finds no obstacles in an Ottla cluster', async () => {
  const said: string[] = []
  // Other tests in this process may have set an exit code.
  process.exitCode = undefined
  const spies = (['stdout', 'stderr'] as const).map((stream) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => said.push(`${stream}: ${text}`) > 0),
  )
  try {
    await program().parseAsync(['migrate', 'check', '-o', 'json', '-b', disk.bootstrap], { from: 'user' })
  } finally {
    for (const spy of spies) spy.mockRestore()
  }
  expect(said).toEqual([
    'stdout: []\n',
    'stderr: the next broker can be moved: Ottla serves all that this cluster uses, and all replicas are in sync\n',
  ])
  expect(process.exitCode ?? 0).toBe(0)
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runOttla } from '../../testing/run-ottla.ts'

it('runs all piped commands, although the input ends before the first has run', async () => {
  const directory = temporaryDirectory(onTestFinished)
  const settings = join(directory, 'server.properties')
  writeFileSync(
    settings,
    `node.id=1
process.roles=controller
listeners=CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:9093
log.dirs=${join(directory, 'data')}`,
  )
  const format = await runOttla('storage', 'format', '--standalone', '-t', 'MkU3OEVBNTcwNTJENDM2Qk', '-c', settings)
  expect(format).toMatchObject({ code: 0, err: '' })

  const input = Readable.from(['ls\ncd local\nls\n']) as typeof process.stdin
  using _ = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input)
  const snapshot = join(directory, 'data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint')
  const shell = await runOttla('metadata-shell', '--snapshot', snapshot)
  expect(shell).toMatchObject({ code: 0, err: '', out: 'image\nlocal\nversion\n' })
})

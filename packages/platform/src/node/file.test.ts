import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { DirectWrites } from './direct-writes.ts'
import { NodeDisk } from './disk.ts'

describe('an open file', () => {
  it('keeps its descriptor open until in-flight operations finish', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'ottla-file-'))
    const disk = new NodeDisk()
    for (let round = 0; round < 50; round += 1) {
      const file = await disk.open(join(directory, 'a'), 'create')
      await file.write([new Uint8Array(100_000).fill(1)], 0)
      const target = new Uint8Array(100_000)
      const read = file.read(target, 0)
      const close = file.close()
      const other = await disk.open(join(directory, 'b'), 'create')
      await other.write([new Uint8Array(100_000).fill(2)], 0)
      expect(await read).toBe(100_000)
      expect(target.includes(2)).toBe(false)
      await close
      await other.close()
    }
    rmSync(directory, { recursive: true })
  })
})

describe('a direct write', () => {
  it('is refused during a sync and after closing, and leaves its error to the ordinary write', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'ottla-file-'))
    const path = join(directory, 'a')
    const file = await new NodeDisk().open(path, 'create')
    expect(file.writeNow!([Buffer.from('one '), Buffer.from('two')], 0)).toBe(true)
    const synced = file.sync()
    expect(file.writeNow!([Buffer.from('x')], 0)).toBe(false)
    await synced
    await file.close()
    expect(file.writeNow!([Buffer.from('x')], 0)).toBe(false)
    const readOnly = await new NodeDisk().open(path, 'read')
    expect(readOnly.writeNow!([Buffer.from('x')], 0)).toBe(false)
    await expect(readOnly.write([Buffer.from('x')], 0)).rejects.toMatchObject({ name: 'DiskError', operation: 'write' })
    await readOnly.close()
    expect(readFileSync(path, 'utf8')).toBe('one two')
    rmSync(directory, { recursive: true })
  })

  /** Writes once a millisecond for ten minutes, and returns the share of the time that direct writes took. */
  function blockedShare(durationMs: (index: number) => number) {
    const writes = new DirectWrites()
    let blockedMs = 0
    let refusals = 0
    for (let nowMs = 0, index = 0; nowMs < 600_000; nowMs += 1, index += 1) {
      if (!writes.isAllowed(nowMs)) {
        refusals += 1
        continue
      }
      const ms = durationMs(index)
      writes.record(nowMs, nowMs + ms)
      blockedMs += ms
      nowMs += ms
    }
    return { share: blockedMs / 600_000, refusals }
  }

  it.each([1, 8, 200])('blocks the thread for about 1% of the time if each takes %d ms', (ms) => {
    expect(blockedShare(() => ms).share).toBeLessThan(0.015)
  })

  it('stays allowed if a busy machine suspends the thread now and then', () => {
    expect(blockedShare((index) => (index % 100 === 0 ? 8 : 0.02)).refusals).toBe(0)
  })
})

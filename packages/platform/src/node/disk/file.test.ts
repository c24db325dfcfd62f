import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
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
})

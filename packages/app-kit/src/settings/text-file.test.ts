import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { readTextFile, readUnicodeFile } from './text-file.ts'

function write(bytes: Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-text-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'queries.sql')
  writeFileSync(path, bytes)
  return path
}

it('warns if it reads a file as Latin-1, and rejects that file where Unicode is required', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const path = write(Buffer.from("SELECT *\nWHERE city = 'Köln'", 'latin1'))
  expect(readTextFile(path).text).toContain('Köln')
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/queries.sql: line 2 .*read as Latin-1/), expect.anything()]])
  expect(() => readUnicodeFile(path)).toThrow(/queries.sql: line 2 is not UTF-8/)
})

it('rejects damaged UTF-16 instead of replacing a character', () => {
  const path = write(Buffer.from('\ufeffa=\ud83d\n', 'utf16le'))
  expect(() => readTextFile(path)).toThrow(/UTF-16, but is cut off or damaged/)
})

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { readSettingsFile, readSettingsFileQuietly } from './settings-file.ts'
import { TextFileError } from './text-file.ts'

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-settings-'))
})
afterAll(() => rmSync(folder, { recursive: true }))

function read(bytes: Uint8Array | string) {
  const path = join(folder, 'server.properties')
  writeFileSync(path, bytes)
  return readSettingsFileQuietly(path)
}

const text = '# Größe der Welt\nnode.id=1\n\nlog.dirs=/data/größe\n'
const entries = [
  ['node.id', '1'],
  ['log.dirs', '/data/größe'],
]
const utf16 = (content: string) => Buffer.from(content, 'utf16le')

describe('readSettingsFile', () => {
  it.each<[string, (content: string) => Uint8Array]>([
    ['UTF-8', (content) => Buffer.from(content)],
    ['UTF-8 with a mark', (content) => Buffer.from(`\ufeff${content}`)],
    ['UTF-16, little end first', utf16],
    ['UTF-16, little end first, with a mark', (content) => utf16(`\ufeff${content}`)],
    ['UTF-16, big end first', (content) => utf16(content).swap16()],
    ['UTF-16, big end first, with a mark', (content) => utf16(`\ufeff${content}`).swap16()],
    ['Latin-1', (content) => Buffer.from(content, 'latin1')],
  ])('reads %s with any line endings', (_encoding, encode) => {
    for (const end of ['\n', '\r\n', '\r']) {
      expect([...read(encode(text.replaceAll('\n', end))).entries]).toEqual(entries)
    }
  })

  it('lists the settings whose encoding was guessed, ignoring comments', () => {
    expect(read(Buffer.from(text, 'latin1')).ambiguous).toEqual(['log.dirs'])
    expect(read(Buffer.from('# ö\nnode.id=1\n', 'latin1')).ambiguous).toEqual([])
    expect(read(text).ambiguous).toEqual([])
  })

  it('warns once of the settings that it has read as Latin-1', () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const path = join(folder, 'client.properties')
    writeFileSync(path, Buffer.from(text, 'latin1'))
    for (const _ of ['brokers', 'registry']) readSettingsFile(path)
    expect(warn.mock.calls).toEqual([[expect.stringContaining('affects log.dirs'), { code: 'OTTLA_READ_AS_LATIN1' }]])
  })

  it('rejects content that it cannot decode, and names the setting', () => {
    // "größe" in a DOS code page.
    const dos = Buffer.from([...Buffer.from('log.dirs=/data/gr'), 0x94, 0xe1, ...Buffer.from('e\n')])
    expect(() => read(dos)).toThrow(/neither UTF-8 nor Latin-1, at log\.dirs: save it as UTF-8$/)
    expect(() => read(Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0]))).toThrow(/is not a text file/)
    expect(() => read('log.dirs=\\u12')).toThrow(/four hex digits after it, at log\.dirs$/)
    expect(() => readSettingsFile(folder)).toThrow(TextFileError)
  })
})

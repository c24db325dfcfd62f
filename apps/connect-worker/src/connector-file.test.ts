import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { explainError } from '@ottla/app-kit/explain-error'
import { temporaryDirectory } from '@ottla/platform/testing'
import { afterAll, describe, expect, it } from 'vitest'
import { readConnector } from './connector-file.ts'

const folder = temporaryDirectory(afterAll)

function read(name: string, content: string | Buffer) {
  const path = join(folder, name)
  writeFileSync(path, content)
  return readConnector(path)
}

describe('readConnector', () => {
  const settings = { name: 'lines', 'tasks.max': '1', file: 'in.txt' }

  it('reads a properties file, JSON settings and a REST request body alike', () => {
    expect(read('a.properties', 'name=lines\r\ntasks.max=1\r\nfile=in.txt\r\n').settings).toEqual(settings)
    expect(read('b.json', '\uFEFF{"name": "lines", "tasks.max": 1, "file": "in.txt"}').settings).toEqual(settings)
    const request = '{"name": "lines", "config": {"tasks.max": 1, "file": "in.txt"}}'
    expect(read('c.json', Buffer.from(request, 'utf16le')).settings).toEqual(settings)
  })

  it('reports the file and what is wrong with it', () => {
    expect(() => read('d.json', '{"file": "in.txt"}')).toThrow(/d\.json: name must be set$/)
    expect(() => read('e.json', 'null')).toThrow(/e\.json: name must be set$/)
    expect(() => read('f.json', '{"name": "x", "topics": ["a"]}')).toThrow(/f\.json: topics is not a string, a number/)
    expect(() => read('g.json', '{"name"')).toThrow(/g\.json: .*JSON/)
  })

  it('reports a missing file in one line', () => {
    let error: unknown
    try {
      readConnector(join(folder, 'none.properties'))
    } catch (thrown) {
      error = thrown
    }
    expect(explainError(error)).toEqual({
      code: 2,
      text: expect.stringMatching(/none\.properties cannot be read: ENOENT[^\n]*$/),
    })
  })
})

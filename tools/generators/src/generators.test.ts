import { describe, expect, it } from 'vitest'
import generateConnector from './connector.mjs'
import generateHandler from './handler.mjs'
import generatePackage from './package.mjs'

/** A fake of the part of nx's `Tree` that the generators use. */
function treeOf(files: Record<string, string>) {
  const map = new Map(Object.entries(files))
  return {
    map,
    exists: (path: string) => map.has(path),
    read: (path: string) => map.get(path) ?? null,
    write: (path: string, content: string) => void map.set(path, content),
  }
}

describe('the package generator', () => {
  it('writes a complete package and references it from the root', async () => {
    const tree = treeOf({ 'tsconfig.json': '{"references":[]}' })
    await generatePackage(tree, { name: 'raft', layer: 'L1', purpose: 'The quorum.' })
    expect([...tree.map.keys()].sort()).toEqual([
      'packages/raft/README.md',
      'packages/raft/package.json',
      'packages/raft/src/index.ts',
      'packages/raft/tsconfig.json',
      'packages/raft/turbo.json',
      'tsconfig.json',
    ])
    expect(JSON.parse(tree.map.get('tsconfig.json') as string).references).toEqual([{ path: 'packages/raft' }])
    await expect(generatePackage(tree, { name: 'raft', layer: 'L1', purpose: '' })).rejects.toThrow('exists already')
  })
})

describe('the handler generator', () => {
  it('names the files after the API and does not overwrite existing files', async () => {
    const tree = treeOf({})
    await generateHandler(tree, { key: 9, name: 'OffsetFetch' })
    expect([...tree.map.keys()]).toEqual([
      'packages/broker/src/handlers/09-offset-fetch.ts',
      'packages/broker/src/handlers/09-offset-fetch.test.ts',
    ])
    await expect(generateHandler(tree, { key: 9, name: 'OffsetFetch' })).rejects.toThrow('exists already')
  })
})

describe('the connector generator', () => {
  it('names the folder and class after the package, and rejects an invalid npm name', async () => {
    const tree = treeOf({})
    await generateConnector(tree, { name: '@team/my-sink', kind: 'sink' })
    expect(tree.read('connectors/my-sink/src/index.ts')).toContain("name: 'MySink'")
    expect(tree.read('connectors/my-sink/connector.properties')).toContain('connector.class=MySink')
    await expect(generateConnector(tree, { name: "../it's", kind: 'sink' })).rejects.toThrow('not a valid package name')
  })
})

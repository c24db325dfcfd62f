import { expect, it } from 'vitest'
import type { RegistryApi } from '../../schemas/link-registries.ts'
import { ReservedIds } from './reserved-ids.ts'

/** Keeps only the ids of a registry. */
class Registry implements RegistryApi {
  newestId = 5
  maxId = 5

  register(): void {
    this.maxId += 1
    this.newestId = this.maxId
  }

  async request<T>(method: string, path: string, body?: unknown): Promise<T> {
    if (method === 'POST') this.maxId = Math.max(this.maxId, (body as { id: number }).id)
    return (path.startsWith('/schemas') ? { maxId: this.maxId } : []) as T
  }

  close(): void {}
}

function link(source: Registry, target: Registry) {
  const ids = new ReservedIds()
  return async () => {
    expect(await ids.update({ source, target }, [{ subject: 'orders', id: source.newestId }])).toEqual([])
    target.newestId = Math.max(target.newestId, source.newestId)
    target.maxId = Math.max(target.maxId, source.newestId)
  }
}

it('stays clear of the ids of a source that skips ids later, as the target of another link', async () => {
  const [a, b, c] = [new Registry(), new Registry(), new Registry()]
  const second = link(b, c)
  for (const sync of [second, link(a, b), second]) await sync()
  expect([a.maxId, b.maxId, c.maxId]).toEqual([5, 20_000, 40_000])
})

it('keeps the registries of opposite links apart, without skipping ids for each schema', async () => {
  const [a, b] = [new Registry(), new Registry()]
  const syncs = [link(a, b), link(b, a)]
  for (let count = 0; count < 10; count++) {
    for (const sync of syncs) await sync()
    a.register()
  }
  expect([a.maxId, b.maxId]).toEqual([40_010, 60_000])
})

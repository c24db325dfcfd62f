import { expect, it } from 'vitest'
import { ServedApis } from './served-apis.ts'

it('imports a handler once for all brokers of a process', async () => {
  let importCount = 0
  const load = () => {
    importCount += 1
    return import('../handlers/18-api-versions.ts')
  }
  const table = [{ key: 18, load }]
  const loadInNewBroker = () => new ServedApis(table, { listener: 'broker', isUnstableEnabled: false }).get(18)?.load()
  expect((await loadInNewBroker())?.api.name).toBe('ApiVersions')
  expect((await loadInNewBroker())?.api.name).toBe('ApiVersions')
  expect(importCount).toBe(1)
})

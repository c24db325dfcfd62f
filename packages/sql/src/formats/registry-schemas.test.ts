import { type RegistryClient, RegistryClientError } from '@ottla/serdes'
import { expect, it } from 'vitest'
import { fetchVersions } from './registry-schemas.ts'

it('does without the versions of a subject if they are forbidden, but not during an outage', async () => {
  const failingWith = (status: number) =>
    ({ request: () => Promise.reject(new RegistryClientError('no', { status })) }) as unknown as RegistryClient
  expect(await fetchVersions(failingWith(403), 'orders-value')).toEqual([])
  for (const status of [401, 503])
    await expect(fetchVersions(failingWith(status), 'orders-value')).rejects.toMatchObject({ status })
})

// @ts-nocheck
import { expect, test } from 'vitest'
import { createConnectClient } from './connect-client.ts'

test("does not send a user's credentials to the default address of Connect", async () => {
  const settings = { get: () => 'http://connect.invalid', isGiven: () => false }
  const request = createConnectClient(settings).request('GET', '/connectors', {
    authorization: 'Basic YW5uOnNlY3JldA==',
  })
  await expect(request).rejects.toThrow('Set ksql.connect.url')
})

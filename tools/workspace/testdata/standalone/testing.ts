import { startBroker } from '@ottla/testing'

export async function start(): Promise<string[]> {
  // @ts-expect-error an ACL is an object
  await startBroker({ acls: ['all'] })
  return (await startBroker({ topics: ['orders'] })).brokers
}

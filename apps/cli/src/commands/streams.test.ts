import { startDiskBroker } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { program } from '../program/all-commands.ts'

it('resets an application only with --yes, and lists the topics that it deletes', { tags: 'slow' }, async () => {
  const broker = await startDiskBroker()
  const client = await connect({ bootstrapServers: broker.bootstrap })
  const printed: string[] = []
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, 'write').mockImplementation((text) => printed.push(String(text)) > 0)
  }
  onTestFinished(async () => {
    vi.restoreAllMocks()
    await client.close()
    await broker.stop()
  })
  const reset = (...args: string[]) =>
    program().parseAsync(['streams', 'reset', ...args, '-b', broker.bootstrap], { from: 'user' })
  for (const topic of ['orders', 'revenue-sums-changelog']) await client.produce(topic, [{ key: 'k', value: 'v' }])
  await client.admin.groups.commit('revenue', [{ topic: 'orders', partition: 0, offset: 1 }])

  await expect(reset('revenue')).rejects.toThrow('delete revenue-sums-changelog; add --yes')
  await expect(reset('revenu', '--yes')).rejects.toThrow('revenu has no group and no internal topics')
  await expect(reset('revenue', '--to', 'soon')).rejects.toThrow("'soon' is not earliest")
  await reset('revenue', '--dry-run')
  expect(await client.admin.groups.committed('revenue')).toMatchObject([{ offset: 1 }])
  await reset('revenue', '--yes')
  expect(printed.at(-1)).toContain('deleted revenue-sums-changelog\nset orders-0 to offset 0\n')
  expect(await client.admin.groups.committed('revenue')).toMatchObject([{ offset: 0 }])
})

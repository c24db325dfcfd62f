import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { UsageError } from '../../errors/report.ts'
import { runOttlaOrThrow } from '../../testing/run-ottla.ts'

let disk: DiskBroker
beforeAll(async () => {
  disk = await startDiskBroker()
})
afterAll(() => disk.stop())

/** Returns the command's output and exit code. */
const run = (...args: string[]) => runOttlaOrThrow('features', ...args)

const change = (...args: string[]) => run(...args, '-b', disk.bootstrap)

describe('ottla features', () => {
  it('shows feature levels, and metadata versions by release name', async () => {
    const { out } = await change('describe')
    const width = (text: string, columns: number) => text.padEnd(columns)
    expect(out.split('\n')).toContainEqual(
      expect.stringContaining(
        `Feature: ${width('metadata.version', 42)}SupportedMinVersion: ${width('3.3-IV3', 17)}` +
          `SupportedMaxVersion: ${width('4.4-IV2', 17)}FinalizedVersionLevel: ${width('4.4-IV2', 17)}Epoch: `,
      ),
    )
    const rows = JSON.parse((await change('describe', '-o', 'json', '--node-id', '1')).out)
    expect(rows).toContainEqual(
      expect.objectContaining({ feature: 'group.version', supportedMaxVersion: '1', finalizedVersionLevel: '1' }),
    )
  })

  it('downgrades, upgrades and disables features, also in a dry run', async () => {
    const level = async () => {
      const rows: { feature: string; finalizedVersionLevel: string }[] = JSON.parse(
        (await change('describe', '-o', 'json')).out,
      )
      return rows.find(({ feature }) => feature === 'transaction.version')!.finalizedVersionLevel
    }
    const asked = ['-f', 'transaction.version=1', '-f', 'group.version=0']
    expect(await change('downgrade', ...asked, '--dry-run')).toMatchObject({
      out: 'group.version can be downgraded to 0.\ntransaction.version can be downgraded to 1.\n',
      code: 0,
    })
    expect(await level()).toBe('2')
    expect((await change('downgrade', ...asked)).out).toBe(
      'group.version was downgraded to 0.\ntransaction.version was downgraded to 1.\n',
    )
    expect(await level()).toBe('1')
    expect((await change('disable', '-f', 'transaction.version')).out).toBe('transaction.version was disabled.\n')
    expect(await level()).toBe('0')
    const all = JSON.parse((await change('upgrade', '--release-version', '4.4', '-o', 'json')).out)
    expect(all).toEqual(
      [
        ['eligible.leader.replicas.version', 1],
        ['group.version', 1],
        ['kraft.version', 1],
        ['metadata.version', 33],
        ['share.version', 2],
        ['streams.version', 1],
        ['transaction.version', 2],
      ].map(([feature, to]) => ({ feature, level: to, errorName: null, error: null })),
    )
    expect(await level()).toBe('2')
  })

  it('reports for each requested feature why nothing was changed', async () => {
    const { out, err, code } = await change('upgrade', '-f', 'foo.version=1', '-f', 'transaction.version=2')
    expect(out).toMatch(
      /^Could not upgrade foo.version to 1. No feature was changed: foo.version .*\nCould not upgrade t/,
    )
    expect([err, code]).toEqual(['2 out of 2 operation(s) failed.\n', 1])
    expect((await change('downgrade', '--metadata', '4.2', '--dry-run')).out).toMatch(
      /^Can not downgrade metadata.version to 29. /,
    )
    expect(await change('upgrade', '--release-version', '9.9')).toMatchObject({
      err: expect.stringContaining("Unknown metadata.version '9.9'"),
      code: 1,
    })
  })

  it.each([
    [['upgrade']],
    [['upgrade', '-f', 'foo']],
    [['upgrade', '-f', 'foo=x']],
    [['upgrade', '-f', 'foo=1', '-f', 'foo=2']],
    [['upgrade', '-f', 'foo=1', '--release-version', '4.3']],
    [['disable']],
  ])('rejects %j', async (args) => {
    await expect(change(...args)).rejects.toThrow(UsageError)
  })

  it('shows the levels of a release and the dependencies of a level', async () => {
    expect((await run('version-mapping', '-r', '4.0')).out).toMatch(/^metadata.version=25 \(4.0\)\n/)
    expect(JSON.parse((await run('version-mapping', '-r', '3.9', '-o', 'json')).out)).toMatchObject({
      release: '3.9-IV0',
      levels: { 'metadata.version': 21, 'group.version': 0 },
    })
    const dependency = ['feature-dependencies', '-f', 'eligible.leader.replicas.version=1']
    expect((await run(...dependency)).out).toContain('metadata.version=23')
    expect(JSON.parse((await run(...dependency, '-o', 'json')).out)).toEqual([
      { feature: 'eligible.leader.replicas.version', level: 1, requires: { 'metadata.version': 23 } },
    ])
  })
})

// @module-tag manual
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { adopt, workspaceFolder } from '@ottla/rig'
import { parseCodeBlocks, readCodeBlocks, runMarkOf } from '@ottla/rig/code-blocks'
import { startBroker } from '@ottla/testing'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { CLIENT_PAGES, PageReader } from './page-reader.ts'
import { PAGE_TIMEOUT_MS, prepareReaders } from './pages/page-tests.ts'
import { ReaderProject } from './reader-project.ts'

const root = workspaceFolder()
const timeout = '2m'

const allBlocks = readCodeBlocks(root, (page) => CLIENT_PAGES.includes(page))
const clientBlocks = CLIENT_PAGES.flatMap((page) =>
  allBlocks.filter((block) => block.page === page && block.language === 'ts' && runMarkOf(block)),
)

describe("the examples of the client's guide and READMEs, bundled and without node_modules", () => {
  const blocks = clientBlocks.map(({ code }) => code)
  const first = blocks[0]!
  /** The setup that later examples assume: the first example up to `connect`, and a steady stream of orders. */
  const prelude = `${first.slice(0, first.indexOf('\n', first.indexOf('await connect')))}
    const order = () => client.producer().send(orders, { key: 'ann', value: { customer: 'ann', total: 7 } })
    await order()
    const supply = setInterval(order, 500).unref()
    const finish = () => (clearInterval(supply), client.close())
    const pack = async () => true
    process.on('SIGTERM', finish)`

  function programOf(block: string): string {
    if (block === first) return block
    // The root README's example is complete, and consumes until it is stopped.
    if (block.startsWith('import { connect,'))
      return block.replace('for await', "process.on('SIGTERM', () => client.close())\n$&")
    if (block.includes('await connect')) {
      return `import { connect } from '@ottla/client'\nconst password = 'secret'\n${block}\nawait client.close()`
    }
    return `${prelude}\n${block}\nawait finish()`
  }

  const everyCodec = `import { connect, valueAsString } from '@ottla/client'
    const client = await connect({ bootstrapServers: 'localhost:9092' })
    const value = 'an order '.repeat(20_000)
    for (const compressionType of ['gzip', 'snappy', 'lz4', 'zstd']) {
      try {
        await client.producer({ compressionType }).send(compressionType, { value })
        for await (const record of client.read({ topic: compressionType, partition: 0, from: 0, until: 'end' })) {
          console.log(compressionType, valueAsString(record) === value)
        }
      } catch (error) {
        console.log(error.message)
      }
    }
    await client.close()`
  const outage = `import { connect } from '@ottla/client'
    const client = await connect({ bootstrapServers: 'localhost:9092', ...JSON.parse(process.env.OPTIONS) })
    console.log('ready')
    for await (const _ of process.stdin);
    for (let count = 0; count < 5; count += 1) await Promise.allSettled([client.topic('orders')])
    await client.close()`

  const programs = [...blocks.map(programOf), everyCodec, outage]
  let directory: string

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ottla-readme-'))
    const entryPoints = programs.map((program, index) => {
      const file = join(directory, `${index}.ts`)
      const located = program.replace(/'(localhost:9092|broker\.example:9093)'/, 'process.env.BROKERS')
      writeFileSync(file, located.replace("'/etc/shop/authority.pem'", "'authority.pem'"))
      return file
    })
    await build({
      entryPoints,
      outdir: directory,
      outExtension: { '.js': '.mjs' },
      bundle: true,
      splitting: true,
      platform: 'node',
      format: 'esm',
      conditions: ['source'],
      alias: { '@ottla/client': join(root, 'packages/client/src/index.ts') },
      logLevel: 'error',
    })
  })

  afterAll(() => rmSync(directory, { recursive: true, force: true }))

  function launch(program: string, env: NodeJS.ProcessEnv) {
    const child = spawn(process.execPath, [`${programs.indexOf(program)}.mjs`], { cwd: directory, env })
    adopt(child)
    const output = { stdout: '', stderr: '' }
    child.stdout.on('data', (chunk) => {
      output.stdout += chunk
    })
    child.stderr.on('data', (chunk) => {
      output.stderr += chunk
    })
    return { child, output, ended: once(child, 'close').then(([code]) => ({ code, ...output })) }
  }

  test.each(blocks.map((block, index) => ({ block, number: index + 1 })))('example $number', async ({ block }) => {
    const isSecure = block.includes('SASL_SSL')
    await using kafka = await startBroker({ timeout, ...(isSecure && { tls: true, users: { shop: 'secret' } }) })
    if (isSecure) writeFileSync(join(directory, 'authority.pem'), [kafka.certificates().ca].flat().join('\n'))
    const expected = [...block.matchAll(/\/\/ prints: (.*)/g)].map(([, line]) => line!)
    const { child, output, ended } = launch(programOf(block), { BROKERS: kafka.brokers.join() })
    // These run until they are stopped, as a service does. The first example must exit by itself.
    if (block !== first && /for await|\.run\(/.test(block)) {
      child.stdout.on(
        'data',
        () => !child.killed && expected.every((line) => output.stdout.includes(line)) && child.kill(),
      )
    }
    const { code, stdout, stderr } = await ended
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    expect([...new Set(stdout.split('\n'))]).toEqual([...expected, ''])
  })

  test('every codec works', async () => {
    await using kafka = await startBroker({ timeout })
    const { code, stdout } = await launch(everyCodec, { BROKERS: kafka.brokers.join() }).ended
    expect([code, ...stdout.trim().split('\n')]).toEqual([0, 'gzip true', 'snappy true', 'lz4 true', 'zstd true'])
  })

  test('an outage is logged to stderr unless logger is false', async () => {
    await using kafka = await startBroker({ timeout, topics: ['orders'] })
    const BROKERS = kafka.brokers.join()
    const both = ['{}', '{"logger":false}'].map((OPTIONS) => launch(outage, { BROKERS, OPTIONS }))
    await Promise.all(both.map(({ child }) => once(child.stdout, 'data')))
    await kafka.broker().stop()
    for (const { child } of both) child.stdin.end()
    expect(await Promise.all(both.map(({ ended }) => ended))).toMatchObject([
      {
        code: 0,
        stderr: expect.stringMatching(/^@ottla\/client: cannot connect to a broker; retrying broker=.* error=./),
      },
      { code: 0, stderr: '' },
    ])
  })
})

describe('a reader', { timeout: PAGE_TIMEOUT_MS }, () => {
  beforeAll(prepareReaders)

  test('can start the finished tutorial, stop it with Ctrl-C and start it again', async () => {
    await using project = await ReaderProject.create()
    project.copy('examples/tutorial', '.')
    expect(await project.start('tsc').ended).toBe(0)
    const countOrders = async () => {
      const report = project.start('node dist/report.js')
      await report.ended
      return Number(/'DE' +│ (\d+)/.exec(report.output)?.[1] ?? 0)
    }
    for (const run of ['first run', 'second run']) {
      const before = await countOrders()
      const shop = project.start(`node start.mjs ${project.brokerFlags('--with schema-registry,sql,connect,console')}`)
      try {
        await shop.waitForOutput((output) => output.includes('placing orders'))
        await expect.poll(countOrders, { interval: 2000, timeout: 120_000, message: run }).toBeGreaterThan(before)
      } finally {
        // The script's children have their own process groups, so only the script can stop them.
        shop.interrupt()
        expect(await shop.ended, shop.output).toBe(0)
      }
      expect(shop.output).not.toContain('"level":"error"')
    }
  })

  test.for([
    ['run prints=3', 'echo 35', 'page.md:1: it did not print: 3'],
    ['run', 'false\necho done', 'page.md:1: it exited with code 1'],
    ['follow prints=ready', 'echo failed', 'before it printed its output. Its output:\nfailed'],
  ])('is reported by page and line if a block with "%s" goes wrong', async ([marks, script, message]) => {
    await using project = await ReaderProject.create()
    const steps = parseCodeBlocks('page.md', `\`\`\`sh ${marks}\n${script}\n\`\`\`\n`)
    await expect(new PageReader(project).follow(steps)).rejects.toThrow(message)
  })
})

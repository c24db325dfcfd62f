import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as zlib from 'node:zlib'
import { adopt, ottla, runProgram, workspaceFolder } from '@ottla/rig'
import { startBroker } from '@ottla/testing'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'

const root = workspaceFolder()
const timeout = '2m'

function codeBlocks(file: string, language: string): string[] {
  const text = readFileSync(join(root, file), 'utf8')
  return [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)]
    .filter(([, kind]) => kind === language)
    .map(([, , code]) => code!)
}

describe("the examples of the client's README and the root README, bundled and without node_modules", () => {
  const blocks = ['packages/client/README.md', 'README.md'].flatMap((file) => codeBlocks(file, 'ts'))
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

  test('every codec works, or says what it needs', async () => {
    await using kafka = await startBroker({ timeout })
    const { code, stdout } = await launch(everyCodec, { BROKERS: kafka.brokers.join() }).ended
    const zstd = 'zstdCompress' in zlib ? 'zstd true' : expect.stringContaining('install @bokuweb/zstd-wasm')
    expect([code, ...stdout.trim().split('\n')]).toEqual([0, 'gzip true', 'snappy true', 'lz4 true', zstd])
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

describe('the quickstart', () => {
  /** The quickstart's shell blocks, except installation and startup, which the published-package tests and CI cover. */
  const blocks = codeBlocks('docs/start/quickstart.md', 'sh').filter((block) => !/^(npm|npx|pnpm) /.test(block))

  beforeAll(() => ottla().prepare({ folder: '', ports: [], settings: {} }))

  test.for(blocks)('%s', async (block, { skip }) => {
    if (block.includes('kcat') && (await runProgram('sh', ['-c', 'command -v kcat'])).code !== 0)
      skip('kcat is not installed')
    await using kafka = await startBroker({ timeout })
    const address = kafka.brokers.join()
    const env = { ...process.env, NODE_OPTIONS: '', OTTLA_BOOTSTRAP_SERVER: address }
    const script = block.replaceAll('127.0.0.1:9092', address)
    const { code, stdout, stderr } = await runProgram('sh', ['-e', '-c', script], {
      cwd: root,
      env,
      timeoutMs: 240_000,
    })
    expect(code, stderr).toBe(0)
    expect(stdout.toString()).toContain(/echo '(.*?)'/.exec(block)?.[1] ?? 'grace')
  })
})

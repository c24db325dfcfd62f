import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { chromiumPath, launchBrowser, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { PUBLIC_MODULES } from './api/public-modules.ts'
import { buildSite } from './build-site.ts'
import { SearchIndex } from './search.ts'
import { serveSite } from './serve-site.ts'

const FENCE = '```'
const REPOSITORY = {
  'README.md': '# Shop\n\nRead [the manual](docs).\n\n![Chart](docs/chart.png)\n',
  'docs/chart.png': '\0PNG',
  'docs/README.md': `# Manual

## Reference

| Subject | Pages |
|---|---|
| Brokers | [Settings](settings.md#acksall--the-isr-1), [the client](../packages/client), [formats](formats) |
`,
  'docs/settings.md': `<!-- generated -->
# Settings

## \`acks=all\` & the ISR

Set min.insync.replicas, and min.insync.replicas again. See [the script](../.ci/run#L2). <script src="//example.com/a.js"></script>

## \`acks=all\` & the ISR

| name | description |
|---|---|
| \`min.insync.replicas\` | The minimum<br>for a write. |

| code | name |
|---|---|
| 19 | NOT_ENOUGH_REPLICAS |

## ottla topics create

${FENCE}ts file=src/a.ts
const a = '<b>'
${FENCE}
`,
  'docs/formats/segment.md': '# A segment\n',
  '.ci/run': 'set -e\nnpm test\n',
  'tsconfig.base.json': JSON.stringify({ compilerOptions: { strict: true, lib: ['ES5'], module: 'NodeNext' } }),
  'packages/client/README.md': '# The client\n',
  'packages/client/package.json': JSON.stringify({ exports: { '.': { source: './src/index.ts' } } }),
  'packages/client/src/index.ts': `
class TopicAdmin {
  /** Creates a topic. */
  create(name: string) { return name.length }
}
export class Client {
  readonly topics = new TopicAdmin()
  private secret = 1
  /** @internal */
  reset(): void {}
}
/**
 * Opens a {@link Client}.
 *
 * @example
 * ${FENCE}ts
 * connect('localhost:9092')
 * ${FENCE}
 */
export function connect(servers: string): Client
/** @deprecated Pass a string. */
export function connect(servers: string[]): Client
export function connect(implementation: unknown): Client { return new Client() }
`,
}

const directory = mkdtempSync(join(tmpdir(), 'site-test-'))
afterAll(() => rmSync(directory, { recursive: true }))

function writeRepository(changes: Record<string, string> = {}): { root: string; out: string } {
  const root = mkdtempSync(join(directory, 'repository-'))
  for (const [path, content] of Object.entries({ ...REPOSITORY, ...changes })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content)
  }
  return { root, out: join(root, 'site') }
}

/** Checks the written HTML, independently of the build's own check of the Markdown. */
function findDeadLinks(out: string): string[] {
  const files = readdirSync(out, { encoding: 'utf8', recursive: true }).filter((name) => name.endsWith('.html'))
  const pages = new Map(files.map((name) => [join(out, name), readFileSync(join(out, name), 'utf8')]))
  return [...pages].flatMap(([file, html]) =>
    [...html.matchAll(/<(\w+) [^>]*?(?:href|src)="([^"]*)"/g)].flatMap(([, tag, href]) => {
      if (tag === 'a' && /^https?:/.test(href!)) return []
      const url = new URL(href!, pathToFileURL(file))
      const target = url.protocol === 'file:' ? fileURLToPath(url) : ''
      const exists = target.startsWith(out) && (pages.has(target) || existsSync(target))
      const hasAnchor = url.hash === '' || pages.get(target)?.includes(`id="${decodeURIComponent(url.hash.slice(1))}"`)
      return exists && hasAnchor ? [] : [`${file}: ${href}`]
    }),
  )
}

describe('a small repository', () => {
  const { root, out } = writeRepository()
  const read = (url: string) => readFileSync(join(out, url), 'utf8')
  const readText = (url: string) => read(url).replace(/<[^>]*>/g, '')
  beforeAll(async () => {
    await buildSite({ root, out, modules: [{ name: '@ottla/client', summary: '', guide: 'packages/client' }] })
  })

  test('has only relative links to files and anchors that exist', () => {
    expect(findDeadLinks(out)).toEqual([])
  })

  test.each([
    ["gives headings GitHub's anchors", 'docs/settings.html', '<h2 id="acksall--the-isr-1">'],
    ['shows embedded HTML as text', 'docs/settings.html', '&lt;script src=&quot;//example.com'],
    ['keeps line breaks in tables', 'docs/settings.html', 'minimum<br>for'],
    ['highlights code whose fence has marks', 'docs/settings.html', '"hljs-string">&#x27;&lt;b&gt;'],
    ['links to a page for a source file', 'docs/settings.html', 'href="../source/dot-ci/run.html#L2"'],
    ['lists a directory by titles', 'docs/formats/index.html', 'segment.html">A segment</a>'],
    ['takes the navigation from the index', 'packages/client/index.html', 'aria-current="page">The client</a>'],
    ['links a name in a comment', 'api/client/function-connect.html', 'class-Client.html"><code class="short">Client'],
    ['links an inferred type that is not exported', 'api/client/class-Client.html', 'class-TopicAdmin.html"'],
  ])('%s', (_, url, html) => {
    expect(read(url)).toContain(html)
  })

  test('documents overloads, examples and inferred types, and leaves out what callers cannot use', () => {
    const connect = readText('api/client/function-connect.html')
    expect(connect).toMatch(/connect\(servers: string\): Client.*Example.*localhost:9092.*Deprecated\. Pass a string/s)
    expect(connect).not.toContain('implementation')
    expect(readText('api/client/class-TopicAdmin.html')).toContain('create(name: string): number\nCreates a topic.')
    expect(readText('api/client/class-Client.html')).not.toMatch(/secret|reset/)
  })

  test.each([
    ['min.insync.replicas', 'docs/settings.html#row:min-insync-replicas'],
    ['NOT_ENOUGH_REPLICAS', 'docs/settings.html#row:not_enough_replicas'],
    ['code 19', 'docs/settings.html#row:not_enough_replicas'],
    ['topics create', 'docs/settings.html#ottla-topics-create'],
    ['admin create', 'api/client/class-TopicAdmin.html#create'],
    ['conect', 'api/client/function-connect.html'],
  ])('finds %s', async (query, url) => {
    const index = await SearchIndex.create(JSON.parse(read('assets/search-entries.js').replace(/^.*?= /, '')))
    expect(index.find(query, 1)).toMatchObject([{ url }])
  })

  test('is served on loopback, and a port that is in use is reported', async () => {
    const { url, close } = await serveSite(out, 0)
    onTestFinished(close)
    expect(await (await fetch(url)).text()).toContain('<title>Shop</title>')
    await expect(serveSite(out, Number(new URL(url).port))).rejects.toThrow(/EADDRINUSE.*--port/)
  })
})

test.each([
  ['[a](missing.md)', 'missing.md does not exist'],
  ['[a](Settings.md)', 'Settings.md does not exist'],
  ['[a](../..)', '../.. does not exist'],
  ['[a](settings.md#nothing)', 'settings.md#nothing names an anchor that docs/settings.md does not have'],
  ['[a](#nothing)', '#nothing names an anchor'],
  ['[a](../.ci/run#L3)', '../.ci/run#L3 names an anchor'],
  ['![a](https://example.com/a.png)', 'https://example.com/a.png is an image on another host'],
])('fails on %s and writes nothing', async (link, problem) => {
  const { root, out } = writeRepository({ 'docs/new.md': `# New\n\nOne line,\nand ${link}.\n` })
  await expect(buildSite({ root, out, modules: [] })).rejects.toThrow(`docs/new.md:4: ${problem}`)
  expect(existsSync(out)).toBe(false)
})

test('replaces an earlier site, but not a directory with other files', async () => {
  const { root, out } = writeRepository({ 'site/.ottla-site': '', 'site/old.html': '' })
  await buildSite({ root, out, modules: [] })
  expect(existsSync(join(out, 'old.html'))).toBe(false)
  await expect(buildSite({ root, out: join(root, 'docs'), modules: [] })).rejects.toThrow('not from an earlier build')
})

describe('the real site', () => {
  const out = join(directory, 'base', 'path')
  let building: Promise<number> | undefined
  const buildOnce = () => {
    building ??= buildSite({ root: workspaceFolder(), out, modules: PUBLIC_MODULES })
    return building
  }

  test('builds without a dead link', async () => {
    await buildOnce()
    expect(findDeadLinks(out)).toEqual([])
  })

  test('can be searched with the keyboard, when it is opened from disk', async ({ skip }) => {
    skip(chromiumPath() === undefined, 'Chromium is not installed')
    await buildOnce()
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    page.setDefaultTimeout(0)
    for (const [query, url] of [
      ['min.insync.replicas', /reference\/config\.html#row:min-insync-replicas/],
      ['NOT_LEADER_OR_FOLLOWER', /reference\/errors\.html#row:not_leader_or_follower/],
      ['topics create', /reference\/cli\.html#ottla-topics-create/],
      ['startBroker', /api\/testing\/function-startBroker\.html/],
    ] as const) {
      const home = pathToFileURL(join(out, 'index.html')).href
      await page.goto(home)
      await page.keyboard.type(`/${query}`)
      for (const key of ['ArrowDown', 'ArrowUp', 'Enter']) await page.keyboard.press(key)
      await page.waitForURL(({ href }) => href !== home)
      expect(page.url()).toMatch(url)
    }
  })
})

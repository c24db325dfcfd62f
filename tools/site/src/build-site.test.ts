// @module-tag browser
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { chromiumPath, launchBrowser, workspaceFolder } from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { buildSite } from './build-site.ts'
import { readManual } from './manual/manual-pages.ts'
import { listRedirects } from './manual/redirects.ts'
import { readPublicModules } from './public-modules.ts'
import { serveSite } from './serve-site.ts'

const BASE = '/base/path/'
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

See [the script](../.ci/run#L2).

## \`acks=all\` & the ISR
`,
  'docs/formats/segment.md': '# A segment\n',
  '.ci/run': 'set -e\nnpm test\n',
  'packages/client/README.md': '# The client\n',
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
    [...html.matchAll(/<(a|img|link|script) [^>]*?(?:href|src)="([^"]*)"/g)].flatMap(([, tag, href]) => {
      if (tag === 'a' && /^https?:/.test(href!)) return []
      const url = new URL(href!, `http://site${BASE}${file.slice(out.length + 1)}`)
      const target = join(out, url.pathname.replace(/\/$/, '/index.html').slice(BASE.length))
      const exists = url.href.startsWith(`http://site${BASE}`) && (pages.has(target) || existsSync(target))
      const hasAnchor = url.hash === '' || pages.get(target)?.includes(`id="${decodeURIComponent(url.hash.slice(1))}"`)
      return exists && hasAnchor ? [] : [`${file}: ${href}`]
    }),
  )
}

test('collects linked files and directories, and takes the navigation from the index', () => {
  const { pages, copies, sidebar } = readManual(writeRepository().root)
  const find = (path: string) => pages.find((page) => page.path === path)
  expect(find('docs/settings.md')?.hrefs).toEqual({ '../.ci/run#L2': '../source/dot-ci/run.html#L2' })
  expect(find('docs/formats')?.content).toContain('[A segment]')
  expect(copies).toMatchObject([{ url: 'docs/chart.png' }])
  expect(sidebar[0]?.items?.[0]?.items).toContainEqual({ text: 'The client', link: '/packages/client/index.html' })
})

test('forwards the former address of a moved page', () => {
  const table = '| Was | Is |\n|---|---|\n| `docs/old/segment.md` | [Segments](formats/segment.md) |\n'
  const { pages } = readManual(writeRepository({ 'docs/moved.md': table }).root)
  const html = expect.stringContaining("location.replace('../formats/segment.html' + location.hash)")
  expect(listRedirects(pages)).toEqual([{ url: 'docs/old/segment.html', html }])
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
  await expect(buildSite({ root, out, base: '/' })).rejects.toThrow(`docs/new.md:4: ${problem}`)
  expect(existsSync(out)).toBe(false)
})

test('does not replace a directory with other files', async () => {
  const { root } = writeRepository()
  await expect(buildSite({ root, out: join(root, 'docs'), base: '/' })).rejects.toThrow('not from an earlier build')
})

describe('the real site', { tags: 'long' }, () => {
  const { out } = writeRepository({ 'site/.ottla-site': '', 'site/old.html': '' })
  const read = (url: string) => readFileSync(join(out, url), 'utf8')
  let home: string
  beforeAll(async () => {
    await buildSite({ root: workspaceFolder(), out, base: BASE })
    const { url, close } = await serveSite(out, 0, BASE)
    home = url
    return close
  }, 1_800_000)

  test('replaces the earlier site, and has no dead link', () => {
    expect(existsSync(join(out, 'old.html'))).toBe(false)
    expect(findDeadLinks(out)).toEqual([])
  })

  test.each([
    ["shows HTML and Vue's syntax as text", 'CONTRIBUTING.html', '&lt;T&gt;</code> and {{ name }}'],
    ['keeps line breaks in tables', 'docs/reference/sql-functions.html', '</code><br><code>'],
    ['highlights code whose fence has marks', 'docs/schemas/index.html', /--shiki[^>]*>import</],
    ['gives anchors to the lines of a source file', 'source/dot-ci/run.html', 'id="L2"'],
    ['lists the pages for language models', 'llms.txt', `[Managing topics](${BASE}docs/broker/topics.md)`],
    ['publishes their Markdown', 'docs/broker/topics.md', '# Managing topics'],
    ['shows the examples of the API', 'api/client/function-connect.html', 'Example'],
    ['links the types of members', 'api/client/class-Admin.html', 'class-TopicAdmin.html"'],
    ['groups the names of the API by task', 'api/client/index.html', 'Administering'],
    ['shows public constructors', 'api/streams/class-KafkaStreams.html', 'id="constructor"'],
  ])('%s', (_, url, expected) => {
    expect(read(url)).toMatch(expected)
  })

  test('hides internal constructors and members', () => {
    expect(read('api/client/class-Producer.html')).not.toContain('id="constructor"')
    expect(read('api/testing/class-TestTopic.html')).not.toContain('containsRecord')
  })

  test('lists the public names of each module, and no internal one', () => {
    for (const { name, publicNames, internalNames } of readPublicModules(workspaceFolder())) {
      const page = read(`api/${name.replace('@ottla/', '')}/index.html`)
      const listed = new Set([...page.matchAll(/ id="(\w+)(?:-\d+)?"/g)].map(([, id]) => id))
      // ErrorName is generated code, which has no pages.
      expect(
        publicNames.filter((each) => !listed.has(each) && each !== 'ErrorName'),
        name,
      ).toEqual([])
      expect(
        internalNames.filter((each) => listed.has(each)),
        name,
      ).toEqual([])
    }
  })

  test('reports a port that is in use', async () => {
    await expect(serveSite(out, Number(new URL(home).port))).rejects.toThrow(/EADDRINUSE.*--port/)
  })

  test('has a table of contents and a search on a phone', async ({ skip }) => {
    skip(chromiumPath() === undefined, 'Chromium is not installed')
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage({ viewport: { width: 390, height: 800 } })
    page.setDefaultTimeout(0)
    await page.goto(`${home}docs/operate/topics.html`)
    await page.waitForURL(`${home}docs/broker/topics.html`)
    await page.getByRole('button', { name: 'On this page' }).click()
    await page.getByRole('link', { name: 'Delete a topic', exact: true }).click()
    await page.waitForURL(/#delete-a-topic$/)

    for (const [query, url, title] of [
      ['how do I add a brokr', 'docs/broker/clusters.html#add-a-broker', 'Running and scaling a cluster'],
      ['startBroker', 'api/testing/function-startBroker.html', 'startBroker'],
    ] as const) {
      await page.getByRole('button', { name: 'Search', exact: true }).click()
      await page.getByRole('searchbox').fill(query)
      await page.locator(`.result.selected[href="${BASE}${url}"]`).waitFor()
      await page.keyboard.press('Enter')
      await page.getByRole('heading', { level: 1, name: title }).waitFor()
      expect(page.url()).toBe(home + url)
    }
  })
})

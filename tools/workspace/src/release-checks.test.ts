// @module-tag packaging
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

type Files = Readonly<Record<string, string | object>>

const scripts = join(workspaceFolder(), 'tools/workspace')
const load = (name: string) => import(pathToFileURL(join(scripts, 'release', name)).href)
const cli = { name: '@ottla/cli', version: '1.2.3', bin: { ottla: 'bin/ottla.js' } }

/** The smallest workspace that is ready for a release. */
const READY: Files = {
  'package.json': { name: 'ottla', version: '1.2.3' },
  'package-lock.json': { name: 'ottla', version: '1.2.3' },
  'apps/cli/package.json': cli,
  '.changeset/config.json': { fixed: [['@ottla/cli']] },
  'CHANGELOG.md': '# Changelog\n\n## 1.2.3\n\n- A change.\n',
  'deploy/helm/ottla/Chart.yaml': 'version: 1.2.3\nappVersion: 1.2.3\n',
  'docs/deploy/kubernetes.md': 'docker push $REGISTRY/broker:1.2.3\n',
  'packages/client/src/connection/connection.ts': "options.softwareVersion ?? '1.2.3'\n",
}

function createFolder(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  writeFiles(folder, files)
  return folder
}

function writeFiles(folder: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), typeof content === 'string' ? content : JSON.stringify(content, null, 2))
  }
}

function createWorkspace(changes: Files): string {
  const folder = createFolder({ ...READY, ...changes })
  for (const name of ['release', 'workspace.mjs', 'stale-output.mjs'])
    cpSync(join(scripts, name), join(folder, 'tools/workspace', name), { recursive: true })
  return folder
}

test('publishing reports every problem of the workspace before it runs npm', async () => {
  const workspace = createWorkspace({
    'packages/raft/package.json': { name: '@ottla/raft', version: '1.2.2' },
    'packages/kafkajs/package.json': { name: '@ottla/kafkajs', version: '3.0.0' },
    'deploy/helm/ottla/Chart.yaml': 'version: 1.2.3\nappVersion: 1.0.0\n',
    'CHANGELOG.md': '# Changelog\n\n## 1.2.2\n\n- A change.\n',
    '.changeset/pending.md': '',
  })
  const env = { PATH: process.env.PATH, HOME: workspace }
  execFileSync('git', ['init', '--quiet'], { cwd: workspace, env, stdio: 'ignore' })
  const args = ['tools/workspace/release/publish.mjs', '--registry', 'http://127.0.0.1:0', '--dry-run']
  const { code, stderr } = await runProgram(process.execPath, args, { cwd: workspace, env })
  expect(code).toBe(1)
  expect(stderr.split('\n').filter((line) => line.startsWith('- '))).toEqual([
    '- @ottla/kafkajs has version 3.0.0, but must stay at 2.x',
    '- @ottla/raft has version 1.2.2 instead of 1.2.3',
    '- @ottla/raft is missing from "fixed" in .changeset/config.json',
    '- deploy/helm/ottla/Chart.yaml states version 1.0.0 instead of 1.2.3',
    '- CHANGELOG.md does not start with a section for 1.2.3',
    '- the working tree has uncommitted changes:',
    '- changesets are pending (pending.md); run pnpm release:version',
  ])
})

test('a new version reaches the changelog and every file that states it', async () => {
  const workspace = createWorkspace({
    'pnpm-workspace.yaml': 'packages:\n  - apps/*\n',
    '.changeset/config.json': { fixed: [['@ottla/cli']], changelog: false },
    '.changeset/flag.md': "---\n'@ottla/cli': minor\n---\n\nA new flag.\nIt is off by default.\n",
  })
  const changeset = join(workspaceFolder(), 'node_modules/.bin/changeset')
  mkdirSync(join(workspace, 'node_modules/.bin'), { recursive: true })
  writeFileSync(join(workspace, 'node_modules/.bin/changeset'), `#!/bin/sh\nexec "${changeset}" "$@"\n`, {
    mode: 0o755,
  })
  const { code, stdout, stderr } = await runProgram(process.execPath, ['tools/workspace/release/version.mjs'], {
    cwd: workspace,
    timeoutMs: 240_000,
  })
  expect(code, `${stdout}${stderr}`).toBe(0)
  const read = (path: string) => readFileSync(join(workspace, path), 'utf8')
  expect(read('CHANGELOG.md')).toBe(
    '# Changelog\n\n## 1.3.0\n\n- A new flag.\n  It is off by default.\n\n## 1.2.3\n\n- A change.\n',
  )
  expect(read('deploy/helm/ottla/Chart.yaml')).toBe('version: 1.3.0\nappVersion: 1.3.0\n')
})

test('the packages and files of this workspace state one version', async () => {
  expect((await load('versions.mjs')).findVersionProblems()).toEqual([])
})

test.each([
  [[], '--registry is required'],
  [['--registry', 'npm'], 'must be an https URL'],
  [['--registry', 'http://registry.invalid'], 'must be an https URL'],
  [['--registry', 'https://user:secret@registry.invalid'], 'must not contain a login'],
  [['--registry', 'https://registry.invalid', '--rehearsal'], 'needs a registry on this machine'],
  [['--registry', 'https://registry.invalid', '--dryrun'], "Unknown option '--dryrun'"],
])('the publish options %j are rejected', async (args, message) => {
  const { readPublishOptions } = await load('publish-options.mjs')
  expect(() => readPublishOptions(args)).toThrow(message)
})

test('a tarball is rejected for missing files, stray files, a publishConfig and another origin', async () => {
  const folder = createFolder({
    'package/package.json': { ...cli, gitHead: 'older', publishConfig: { tag: 'next' } },
    'package/README.md': '',
    'package/LICENSE': '',
    'package/dist/main.js': '',
    'package/dist/main.test.js': '',
    'package/.env': '',
  })
  const tarball = join(folder, 'ottla-cli-1.2.3.tgz')
  const files = ['package.json', 'README.md', 'LICENSE', 'dist/main.js', 'dist/main.test.js', '.env']
  execFileSync('tar', ['-czf', tarball, ...files.map((file) => `package/${file}`)], { cwd: folder })
  const { checkTarballs } = await load('tarballs.mjs')
  const problems = [
    'lacks NOTICE',
    'lacks bin/ottla.js',
    'must not contain dist/main.test.js',
    'must not contain .env',
    'must not have a publishConfig in its package.json',
    'was not packed from commit current',
    'does not name the repository ours',
  ]
  expect(() => checkTarballs([cli], folder, 'current', { url: 'ours' })).toThrow(
    problems.map((text) => `${tarball} ${text}`).join('\n'),
  )
})

const ON_GITHUB = { url: 'git+https://github.com/team/ottla.git', webUrl: 'https://github.com/team/ottla' }

test.each([
  ['git@github.com:team/ottla.git', ON_GITHUB],
  ['ssh://git@github.com:22/team/ottla', ON_GITHUB],
  ['https://secret@github.com/team/ottla/', ON_GITHUB],
  ['https://user:se@cret@git.example:8443/ottla.git?token=secret', { url: 'git+https://git.example:8443/ottla.git' }],
  ['https://first.last:12/secret@git.example/ottla.git', undefined],
  ['https://se.cret#@git.example/ottla.git', undefined],
  ['first.last:secret@git.example:ottla.git', undefined],
  ['git@work:team/ottla.git', undefined],
  ['/home/user/ottla', undefined],
  ['C:\\ottla', undefined],
  ['file:///home/user/ottla', undefined],
  ['', undefined],
])('the remote %j is the repository %j', async (remote, expected) => {
  expect((await load('repository.mjs')).parseRemote(remote)).toEqual(expected)
})

test("a README's relative links lead to the packed commit, and its code stays as it is", async () => {
  const kept = '[a](#top) [b](https://b.example) `all[0](x)`\n```js\nall[0](x)\n```\n'
  const folder = createFolder({ 'package.json': cli, 'README.md': `${kept}[\`c\`](../../docs/c.md#d) ![e](e.png)` })
  const { linkToRepository } = await load('repository.mjs')
  linkToRepository(folder, { folder: 'apps/cli' }, ON_GITHUB, 'abc')
  expect(readFileSync(join(folder, 'README.md'), 'utf8')).toBe(
    `${kept}[\`c\`](${ON_GITHUB.webUrl}/blob/abc/docs/c.md#d) ![e](${ON_GITHUB.webUrl}/raw/abc/apps/cli/e.png)`,
  )
})

test.each([
  ['apps/broker', 'npm install --global ottla-broker\n'],
  ['packages/serdes', '`npm install @ottla/serdes`'],
  ['packages/testing', 'npm install --save-dev @ottla/testing\n'],
])('the packed README of %s installs it by name', async (member, command) => {
  const folder = createFolder({
    'package.json': cli,
    'README.md': readFileSync(join(import.meta.dirname, '../../..', member, 'README.md'), 'utf8'),
  })
  const { linkToRepository } = await load('repository.mjs')
  linkToRepository(folder, { folder: member }, ON_GITHUB, 'abc')
  expect(readFileSync(join(folder, 'README.md'), 'utf8')).toContain(command)
})

test('the CLI, the client, the drop-in and the test broker are published first, within 25 packages', async () => {
  const { allPackages, withDependencies } = await load('packages.mjs')
  const first = withDependencies(['@ottla/cli', '@ottla/client', '@ottla/kafkajs', '@ottla/testing'])
  expect(allPackages().slice(0, first.length)).toEqual(first)
  expect(first.length).toBeLessThanOrEqual(25)
})

test('publishing continues after a rate limit', { tags: 'long' }, async () => {
  const stored: string[] = []
  let limit = 1
  const server = createServer((request, response) => {
    const name = decodeURIComponent(request.url!.slice(1))
    const isWrite = request.method === 'PUT'
    if (isWrite && stored.length < limit) stored.push(name)
    response.statusCode = stored.includes(name) ? 200 : isWrite ? 429 : 404
    const body = { name, 'dist-tags': { latest: '1.2.3' }, versions: { '1.2.3': { name, version: '1.2.3' } } }
    request.resume().on('end', () => response.end(JSON.stringify(stored.includes(name) ? body : {})))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const address = `//127.0.0.1:${(server.address() as AddressInfo).port}/`

  const cwd = createWorkspace({
    'packages/raft/package.json': { name: '@ottla/raft', version: '1.2.3' },
    '.changeset/config.json': { fixed: [['@ottla/cli', '@ottla/raft']] },
    '.npmrc': `${address}:_authToken=test\nfetch-retries=0\nupdate-notifier=false`,
    ...Object.fromEntries(['README.md', 'LICENSE', 'NOTICE'].map((name) => [`package/${name}`, ''])),
  })
  for (const name of ['cli', 'raft']) {
    writeFiles(cwd, { 'package/package.json': { name: `@ottla/${name}`, version: '1.2.3' } })
    execFileSync('tar', ['-czf', `ottla-${name}-1.2.3.tgz`, 'package'], { cwd })
  }
  const args = ['tools/workspace/release/publish.mjs', '--registry', `http:${address}`, '--rehearsal', '--tarballs=.']
  const env = { PATH: process.env.PATH, HOME: cwd }
  const publish = () => runProgram(process.execPath, args, { cwd, env, timeoutMs: 240_000 })

  expect(await publish()).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/not on GitHub.*code E429.*raft@1.2.3 was not published. 1 of 2 packages are done/s),
  })
  limit = Number.POSITIVE_INFINITY
  expect(await publish()).toMatchObject({ code: 0 })
  expect(stored).toEqual(['@ottla/cli', '@ottla/raft'])
})

import { existsSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { apache, replacedImages } from './replaced-images.ts'

const files = new URL('../../../../deploy/image/', import.meta.url)
const words = ['kafka-layout.sh', 'runtime-layout.sh'].flatMap((name) =>
  readFileSync(new URL(name, files), 'utf8').split(/\/?\s+/),
)

it.each(replacedImages)("the image's scripts create the paths of $title", (image) => {
  const volumes = image === apache ? [] : image.data.flatMap((one) => one.volumes)
  const paths = [...volumes, ...image.startScripts, image.toolsDirectory, image.workingDirectory]
  const isCopied = (path: string) =>
    existsSync(new URL(`.${path.replace('/etc/confluent/docker', '/confluent')}`, files))
  expect(paths.filter((path) => !words.includes(path) && !isCopied(path))).toEqual([])
})

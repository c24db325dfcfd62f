import { expect, test } from 'vitest'
import { deriveOnce } from './derive-once.ts'

test('derives a value again only after the config or the image was replaced', () => {
  const current = { config: { groupMaxSize: 10 }, image: { offset: 1 } }
  const derived = deriveOnce(
    () => current.config as never,
    () => current.image as never,
    (config, image) => [config.groupMaxSize, image.offset],
  )
  expect(derived()).toBe(derived())
  current.config = { groupMaxSize: 20 }
  expect(derived()).toEqual([20, 1])
  current.image = { offset: 2 }
  expect(derived()).toEqual([20, 2])
})

import { EMPTY_IMAGE, type MetadataPublisher, newestFeatures } from '@ottla/metadata'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import type { Controller } from '../api/controller.ts'
import { ControllerRegistrar } from './controller-registrar.ts'

it('backs off and reports it when another process keeps registering with its id', async () => {
  const world = new World(1)
  await world.run(async () => {
    const { clock, logger } = world.node('controller').platform
    let onMoved = () => {}
    let count = 0
    // The image never shows this incarnation, because the other process overwrites each registration.
    const metadata = {
      image: { ...EMPTY_IMAGE, features: newestFeatures },
      onMoved(listener: () => void) {
        onMoved = listener
        return () => {}
      },
    } as unknown as MetadataPublisher
    const registerController = async () => {
      count += 1
      clock.setTimer(1_000, onMoved)
    }
    const controller = { registerController } as unknown as Controller
    const registration = { controllerId: 1, incarnationId: '62CVufFbAod23_ZEY5Iqlg', endpoints: [] }
    const registrar = new ControllerRegistrar({ controller, metadata, registration, clock, logger })
    await world.sleep(3_600_000)
    registrar.stop()
    expect(count).toBe(10)
    expect(world.log.errors()[0]?.message).toContain('another process keeps registering')
  })
})

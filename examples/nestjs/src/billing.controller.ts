import { Controller } from '@nestjs/common'
import { Ctx, EventPattern, type KafkaContext, MessagePattern, Payload } from '@nestjs/microservices'
import type { Order } from './order.ts'

/** Handles requests and events that arrive through Kafka. */
@Controller()
export class BillingController {
  @MessagePattern('orders.total')
  total(@Payload() { prices }: Order): { total: number } {
    return { total: prices.reduce((sum, price) => sum + price, 0) }
  }

  @EventPattern('orders.paid')
  onPaid(@Payload() { customer }: Order, @Ctx() context: KafkaContext): void {
    console.log(`${customer} has paid, says ${context.getTopic()}`)
  }
}

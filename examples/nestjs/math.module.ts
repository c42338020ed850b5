import { Controller, Module } from '@nestjs/common'
import { MessagePattern, Payload } from '@nestjs/microservices'

@Controller()
export class MathController {
  @MessagePattern('sum')
  sum(@Payload() { numbers }: { numbers: number[] }): { total: number } {
    return { total: numbers.reduce((total, number) => total + number, 0) }
  }
}

@Module({ controllers: [MathController] })
// oxlint-disable-next-line typescript/no-extraneous-class -- Nest modules are empty classes
export class MathModule {}

import {
  applyDecorators,
  Body,
  ClassSerializerInterceptor,
  Controller,
  createParamDecorator,
  DefaultValuePipe,
  Get,
  Injectable,
  Module,
  Param,
  ParseArrayPipe,
  ParseBoolPipe,
  ParseEnumPipe,
  ParseIntPipe,
  ParseUUIDPipe,
  Post,
  Query,
  RequestMethod,
  RequestTimeoutException,
  HttpException,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type MiddlewareConsumer,
} from '@nestjs/common';
import { Reflector } from '@nestjs/core';
import { Exclude, Type } from 'class-transformer';
import { IsInt, IsString, ValidateNested } from 'class-validator';
import { map, NEVER, throwError, timeout } from 'rxjs';
import { z } from 'zod';
import { InstanceConfig } from 'tristate-shop/service';

class Collar {
  @IsInt() size: number;
}

class NewCat {
  @IsString() name: string;
  @ValidateNested() @Type(() => Collar) collar: Collar;
}

class StoredCat {
  name = 'Tom';
  @Exclude() chip = 'secret';
}

const Roles = Reflector.createDecorator<string[]>();

@Injectable()
class RolesGuard {
  constructor(private readonly reflector: Reflector) {}

  canActivate(context: ExecutionContext) {
    const { role } = context.switchToHttp().getRequest().query;
    return this.reflector.get(Roles, context.getHandler()).includes(role);
  }
}

const Auth = (role: string) => applyDecorators(Roles([role]), UseGuards(RolesGuard));
const Lives = createParamDecorator((key: string, context) => context.switchToHttp().getRequest().query[key]);

@Injectable()
class NamesInterceptor {
  intercept(context: ExecutionContext, next: CallHandler) {
    const by = `${context.getClass().name}.${context.getHandler().name}`;
    return next.handle().pipe(map((data) => ({ data, by })));
  }
}

@Injectable()
class TimeoutInterceptor {
  intercept(_context: ExecutionContext, next: CallHandler) {
    const late = () => throwError(() => new RequestTimeoutException('Too slow'));
    return next.handle().pipe(timeout({ first: 1, with: late }));
  }
}

@Injectable()
class NameMiddleware {
  constructor(private readonly config: InstanceConfig) {}

  use(request, response, next) {
    if (request.query.refuse !== undefined) throw new HttpException('Slow down', 429);
    response.setHeader('X-Middleware', this.config.service);
    next();
  }
}

@Controller('enhancers')
class EnhancersController {
  @Get('pipes/:id')
  pipes(
    @Param('id', ParseIntPipe) id: number,
    @Query('fed', new DefaultValuePipe(false), ParseBoolPipe) fed: boolean,
    @Query('ages', new ParseArrayPipe({ items: Number, optional: true })) ages: number[],
    @Query('fur', new ParseEnumPipe({ long: 'long' }, { optional: true })) fur: string,
    @Query('chip', new ParseUUIDPipe({ optional: true, errorHttpStatusCode: 406 })) chip: string,
    @Lives('lives', new ParseIntPipe({ optional: true })) lives: number,
  ) {
    return { id, fed, ages, fur, chip, lives };
  }

  @Post('class')
  byClass(@Body() cat: NewCat) {
    return { cat, class: cat.constructor.name };
  }

  @Post('schema')
  bySchema(@Body({ schema: z.object({ name: z.string() }) }) cat) {
    return cat;
  }

  @Get('roles')
  @Auth('vet')
  @UseInterceptors(NamesInterceptor)
  roles() {
    return 'welcome';
  }

  @Get('slow')
  @UseInterceptors(TimeoutInterceptor)
  slow() {
    return NEVER;
  }

  @Get('serialized')
  @UseInterceptors(ClassSerializerInterceptor)
  serialized() {
    return new StoredCat();
  }
}

@Module({ controllers: [EnhancersController] })
export class EnhancersModule {
  configure(consumer: MiddlewareConsumer) {
    const excluded = { path: 'enhancers/roles', method: RequestMethod.GET };
    consumer.apply(NameMiddleware).exclude(excluded).forRoutes(EnhancersController);
  }
}

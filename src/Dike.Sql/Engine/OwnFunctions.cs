using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DuckDB.NET.Native;

namespace Dike.Sql.Engine;

/// <summary>Computes one row whose inputs are not null. It runs on any of DuckDB's threads, and an exception fails the statement.</summary>
internal delegate void RowFunction(ValueVector[] inputs, ValueVector output, int row);

/// <summary>Adds types, casts and operators to a database. Types are given as SQL.</summary>
internal sealed unsafe class OwnFunctions(Database database)
{
    private string? _castFailure;

    /// <summary>DuckDB converts whatever meets a named type to that type, where it would turn a plain ENUM into a string.</summary>
    public void AddType(string name, string type)
    {
        using DuckDBLogicalType handle = database.OpenType(type);
        NativeCalls.SetAlias(handle, name);
        Require(NativeCalls.RegisterType(database.Connection, handle, 0), name);
    }

    /// <summary>With a cost of 0 or more, a function may cast its argument so. It takes the cheapest cast.</summary>
    public void AddCast(string source, string target, RowFunction convert, int implicitCost = -1)
    {
        using DuckDBLogicalType from = database.OpenType(source), to = database.OpenType(target);
        nint cast = NativeCalls.CreateCast();
        NativeCalls.SetCastSource(cast, from);
        NativeCalls.SetCastTarget(cast, to);
        NativeCalls.SetCastCost(cast, implicitCost);
        NativeCalls.SetCastBody(cast, &RunCast);
        NativeCalls.SetCastState(cast, Keep(convert, [source], target), &Free);
        DuckDBState state = NativeCalls.RegisterCast(database.Connection, cast);
        NativeCalls.DestroyCast(ref cast);
        Require(state, $"a cast from {source} to {target}");
    }

    /// <summary>Adds an overload to one of DuckDB's operators.</summary>
    public void AddOperator(string left, string name, string right, string result, RowFunction compute)
    {
        using DuckDBLogicalType first = database.OpenType(left), second = database.OpenType(right), returned = database.OpenType(result);
        nint function = NativeCalls.CreateFunction();
        NativeCalls.SetFunctionName(function, name);
        NativeCalls.AddParameter(function, first);
        NativeCalls.AddParameter(function, second);
        NativeCalls.SetResult(function, returned);
        NativeCalls.SetFunctionBody(function, &RunOperator);
        NativeCalls.SetFunctionState(function, Keep(compute, [left, right], result), &Free);
        DuckDBState state = NativeCalls.RegisterFunction(database.Connection, function);
        NativeCalls.DestroyFunction(ref function);
        Require(state, $"the operator {name}");
    }

    /// <summary>Why a cast has failed since the last call. DuckDB makes a null of such a failure where it tests an enum for equality.</summary>
    public string? TakeCastFailure() => Interlocked.Exchange(ref _castFailure, null);

    private static void Require(DuckDBState state, string what)
    {
        if (state != DuckDBState.Success)
        {
            throw new SqlException($"DuckDB has refused to add {what}.");
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Free(nint state) => GCHandle.FromIntPtr(state).Free();

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte RunCast(nint call, ulong rows, nint input, nint output)
    {
        var body = (Body)GCHandle.FromIntPtr(NativeCalls.CastState(call)).Target!;
        if (body.Run([input], output, (int)rows) is not { } failure)
        {
            return 1;
        }

        Interlocked.CompareExchange(ref body.Owner._castFailure, failure, null);
        NativeCalls.FailCast(call, failure);
        return 0;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void RunOperator(nint call, nint chunk, nint output)
    {
        var body = (Body)GCHandle.FromIntPtr(NativeCalls.FunctionState(call)).Target!;
        if (body.Run([NativeCalls.VectorOf(chunk, 0), NativeCalls.VectorOf(chunk, 1)], output, (int)NativeCalls.RowsOf(chunk)) is { } failure)
        {
            NativeCalls.FailFunction(call, failure);
        }
    }

    private nint Keep(RowFunction function, string[] inputs, string output)
    {
        SqlType[] types = Array.ConvertAll(inputs, type => SqlType.Take(database.OpenType(type)));
        return GCHandle.ToIntPtr(GCHandle.Alloc(new Body(this, function, types, SqlType.Take(database.OpenType(output)))));
    }

    private sealed record Body(OwnFunctions Owner, RowFunction Function, SqlType[] Inputs, SqlType Output)
    {
        /// <summary>Returns null, or why it has failed. The rows from the failed one on are null.</summary>
        public string? Run(nint[] inputs, nint output, int rows)
        {
            ValueVector[] values = [.. inputs.Zip(Inputs, (input, type) => new ValueVector(input, type, rows))];
            var results = new ValueVector(output, Output, rows);
            string? failure = null;
            for (int row = 0; row < rows; row++)
            {
                if (failure is not null || values[0].IsNull(row) || values[^1].IsNull(row))
                {
                    results.SetNull(row);
                    continue;
                }

                try
                {
                    Function(values, results, row);
                }
#pragma warning disable CA1031 // An exception that reached DuckDB's frames would end the process.
                catch (Exception error)
#pragma warning restore CA1031
                {
                    failure = error.Message;
                    results.SetNull(row);
                }
            }

            return failure;
        }
    }
}

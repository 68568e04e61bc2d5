using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Dike.Json;
using Dike.Workflows;

namespace Dike.AspNetCore.Json;

/// <summary>Adds Dike's forms to the metadata of a type, wherever the app has not chosen one.</summary>
internal sealed class FormModifier(JsonForms forms, bool hidesErrors)
{
    /// <summary>Stands for the error of a workflow or step, which can be the message of any exception.</summary>
    private const string HiddenError = "The details are hidden.";

    public void Modify(JsonTypeInfo info)
    {
        if (IsOfWideNumbers(info))
        {
            info.NumberHandling ??= JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString;
        }

        if (info.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        foreach (JsonPropertyInfo property in info.Properties)
        {
            Modify(property, info);
        }

        if (forms.IsInput && info.Options.RespectRequiredConstructorParameters)
        {
            foreach (JsonPropertyInfo property in forms.Stored.LeftZero(info).Where(one => one.Set is not null))
            {
                property.IsRequired = true;
            }
        }

        AddSubclasses(info);
        if (!forms.IsInput && info.Type == typeof(WorkflowStatus))
        {
            AddFailureCode(info);
        }
    }

    private static bool IsOfWideNumbers(JsonTypeInfo info)
    {
        Type declared = info.ElementType ?? info.Type;
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        return WebJson.IsWide(type.Name) && JsonPlace.IsOfPlatform(type) && JsonPlace.IsOfPlatform(info.Converter.GetType());
    }

    /// <summary>The error of a completed instance is a note for operators. Without its text, a caller would take it for a failure.</summary>
    private static string? HiddenErrorOf(object owner) => owner switch
    {
        WorkflowStatus { Error: not null, Phase: not WorkflowPhase.Completed } or WorkflowStep { Error: not null } => HiddenError,
        _ => null,
    };

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The status has other properties that are strings.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The status has other properties that are strings.")]
    private void AddFailureCode(JsonTypeInfo status)
    {
        JsonPropertyInfo code = status.CreateJsonPropertyInfo(typeof(string), forms.NameOf("FailureCode"));
        code.Get = static owner => CodedError.CodeIn(((WorkflowStatus)owner).Error);
        code.ShouldSerialize = static (_, value) => value is not null;
        code.IsGetNullable = false;
        status.Properties.Add(code);
    }

    private void Modify(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        // The constructor gets the default of a member with [JsonIgnore].
        if (property is { Get: null, Set: null, AssociatedParameter: not null })
        {
            property.IsRequired = false;
        }

        bool isOfWorkflow = owner.Type == typeof(WorkflowStatus) || owner.Type == typeof(WorkflowStep);
        if (hidesErrors && isOfWorkflow && property.AttributeProvider is MemberInfo { Name: nameof(WorkflowStatus.Error) })
        {
            property.Get = HiddenErrorOf;
        }

        if (property.CustomConverter is not null)
        {
            if (forms.IsInput && AppEnums.IsOn(property.AttributeProvider as MemberInfo))
            {
                property.CustomConverter = forms.CheckedEnum(property.PropertyType, property.CustomConverter);
            }

            return;
        }

        // A tuple that comes from a type argument has its names from the place of the owner.
        var place = JsonPlace.Of(property.PropertyType, property.AttributeProvider);
        if (place.HasTuple && (place.Names.Length > 0 || !owner.Type.IsGenericType))
        {
            property.CustomConverter = new PlaceConverter(place.Type, () => forms.Of(place));
        }
        else if (!forms.IsInput && JsonForms.CanBeUnset(place.Type))
        {
            property.CustomConverter = new PlaceConverter(place.Type, () => forms.Of(place.Type, owner.Options));
        }
    }

    private void AddSubclasses(JsonTypeInfo info)
    {
        if (info.PolymorphismOptions is null)
        {
            foreach (Subclass subclass in forms.Stored.SubclassesOf(info.Type))
            {
                if (subclass.Type is not null && forms.RequireMetadata(subclass.Type, info.Options))
                {
                    info.PolymorphismOptions ??= new() { UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToNearestAncestor };
                    info.PolymorphismOptions.DerivedTypes.Add(new(subclass.Type, subclass.Name));
                }
            }
        }

        if (forms.IsInput && info is { Type.IsAbstract: true, CreateObject: null, PolymorphismOptions: { } cases })
        {
            // System.Text.Json would blame the app.
            string names = string.Join(", ", cases.DerivedTypes.Select(one => one.TypeDiscriminator));
            info.CreateObject = () => throw new JsonException($"Set \"{cases.TypeDiscriminatorPropertyName}\" to one of {names}.");
        }
    }
}
